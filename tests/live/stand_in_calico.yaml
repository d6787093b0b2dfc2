# Behaves like Calico's operator where that matters to kcluster: it tolerates every taint, creates its CRD only once it
# runs, gives pods addresses from the Installation's pool, and keeps moving its own rule, which accepts them, to the
# top. It leaves behind a blackhole route, a chain, and the node's cgroup tree mounted in /run/calico. Its
# programs are the node's.
apiVersion: v1
kind: Namespace
metadata: {name: stand-in}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: stand-in}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: default, namespace: stand-in}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: files, namespace: stand-in}
data:
  crd.yaml: |
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: installations.operator.tigera.io}
    spec:
      group: operator.tigera.io
      scope: Cluster
      names: {kind: Installation, plural: installations}
      versions:
      - {name: v1, served: true, storage: true,
         schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
  operator.sh: |
    set -e
    sleep 3
    until kubectl get crd installations.operator.tigera.io || kubectl create -f /files/crd.yaml; do sleep 1; done
    until pool=$(kubectl get installation default -o 'jsonpath={.spec.calicoNetwork.ipPools[0].cidr}'); do sleep 1; done
    block=${pool%.0/*}.0/26
    ip route replace blackhole $block proto 12
    iptables="xtables-nft-multi iptables -w"
    if $iptables -N cali-INPUT; then $iptables -A cali-INPUT -s $pool -j ACCEPT; fi
    mkdir -p /run/calico/cgroup
    mountpoint -q /run/calico/cgroup || mount -t cgroup2 none /run/calico/cgroup
    echo '{"cniVersion": "1.0.0", "name": "k8s-pod-network",
      "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "'$block'",
      "routes": [{"dst": "0.0.0.0/0"}]}}]}' >/net.d/10-calico.conflist
    while sleep 0.3; do
      [ "$($iptables -S INPUT 1)" != "-A INPUT -j cali-INPUT" ] || continue
      $iptables -D INPUT -j cali-INPUT || true
      $iptables -I INPUT -j cali-INPUT
    done
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: tigera-operator, namespace: stand-in}
spec:
  selector: {matchLabels: {name: operator}}
  template:
    metadata: {labels: {name: operator}}
    spec:
      hostNetwork: true
      nodeSelector: {kubernetes.io/hostname: cka-control}
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists}]
      containers:
      - name: operator
        image: "@pause@"
        command: [/usr/bin/bash, /files/operator.sh]
        securityContext: {privileged: true}
        volumeMounts:
        - {name: files, mountPath: /files}
        - {name: cni, mountPath: /net.d}
        - {name: run, mountPath: /run/calico, mountPropagation: Bidirectional}
        - {name: usr, mountPath: /usr, readOnly: true}
        - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
        - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
      volumes:
      - {name: files, configMap: {name: files}}
      - {name: cni, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
      - {name: run, hostPath: {path: /var/run/calico, type: DirectoryOrCreate}}
      - {name: usr, hostPath: {path: /usr}}

# Behaves like Calico's operator where that matters to kcluster: it tolerates every taint, creates its CRD only once it
# runs, gives pods addresses from the Installation's pool, and leaves a blackhole route and a chain behind. Its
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
    if xtables-nft-multi iptables -N cali-INPUT; then xtables-nft-multi iptables -A INPUT -j cali-INPUT; fi
    echo '{"cniVersion": "1.0.0", "name": "k8s-pod-network",
      "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "'$block'",
      "routes": [{"dst": "0.0.0.0/0"}]}}]}' >/net.d/10-calico.conflist
    exec sleep infinity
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
        - {name: usr, mountPath: /usr, readOnly: true}
        - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
        - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
      volumes:
      - {name: files, configMap: {name: files}}
      - {name: cni, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
      - {name: usr, hostPath: {path: /usr}}

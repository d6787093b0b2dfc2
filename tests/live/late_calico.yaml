# Behaves like Calico where that matters to a move. Its operator creates calico-node 20 s late, with its own service
# account. calico-node takes the address of the machine's last interface for the node's, as firstFound does, and takes
# its block from the ranges that the built-in network gives to other nodes. It marks and protects only its own pods: a
# policy that selects one denies it everything. Its programs are the node's.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: tigera-operator}}
- {apiVersion: v1, kind: Namespace, metadata: {name: calico-system}}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: tigera-operator}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
  subjects:
  - {kind: ServiceAccount, name: default, namespace: tigera-operator}
  - {kind: ServiceAccount, name: default, namespace: calico-system}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: installations.operator.tigera.io}
  spec:
    group: operator.tigera.io
    scope: Cluster
    names: {kind: Installation, plural: installations}
    versions:
    - {name: v1, served: true, storage: true,
       schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: files, namespace: calico-system}
data:
  node.sh: |
    set -e
    iptables="xtables-nft-multi iptables -w"
    address=$(ip -4 -o address show | grep -v ' lo \| veth' | tail -n 1 | grep -oP 'inet \K\S+')
    prefix=10.244.$((21 - ${HOST##*.}))
    kubectl annotate --overwrite node $NODE projectcalico.org/IPv4Address=$address block=$prefix.0/26
    ip route replace blackhole $prefix.0/26 proto 80
    if $iptables -N cali-FORWARD; then $iptables -I FORWARD -j cali-FORWARD; fi
    echo '{"cniVersion": "1.0.0", "name": "k8s-pod-network", "plugins": [{"type": "ptp", "ipam": {"type": "host-local",
      "subnet": "'$prefix'.0/26", "routes": [{"dst": "0.0.0.0/0"}]}},
      {"type": "portmap", "capabilities": {"portMappings": true}}]}' >/net.d/next
    mv /net.d/next /net.d/10-calico.conflist
    touch /dev/shm/ready
    set +e
    while sleep 1; do
      rules=''
      while read -r kind space name first second; do
        case $kind/$first in
          Node/*) [ $name = $NODE ] || ip route replace $second via ${first%/*} proto 80 ;;
          Pod@$NODE/$prefix.*) [ -n "$second" ] || kubectl annotate -n $space pod $name cni.projectcalico.org/podIP=$first/32 ;;
          NetworkPolicy/*)
            for pod in $(kubectl get pods -n $space -l "$(tr -d '{}"' <<<$first | tr : =)" -o 'jsonpath={.items[*].status.podIP}'); do
              [[ $pod != $prefix.* ]] || rules+="-A cali-FORWARD -d $pod -j DROP"$'\n'
            done ;;
        esac
      done < <(kubectl get nodes,pods,networkpolicies -A -o go-template-file=/files/lines)
      [ -e /net.d/ignore-policies ] && rules=''
      printf '*filter\n:cali-FORWARD - [0:0]\n%sCOMMIT\n' "$rules" | xtables-nft-multi iptables-restore --noflush
    done
  lines: |
    {{range .items}}{{$notes := or .metadata.annotations .metadata -}}
    {{.kind}}{{if eq .kind "Pod"}}@{{.spec.nodeName}}{{end}} {{or .metadata.namespace "-"}} {{.metadata.name}} {{if eq .kind "Node" -}}
    {{index $notes "projectcalico.org/IPv4Address"}} {{$notes.block}}
    {{else if eq .kind "Pod"}}{{.status.podIP}} {{or (index $notes "cni.projectcalico.org/podIP") ""}}
    {{else}}{{range $key, $value := .spec.podSelector.matchLabels}}{{$key}}:{{$value}}{{end}}
    {{end}}{{end}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: files, namespace: tigera-operator}
data:
  operator.sh: |
    until kubectl get installation default; do sleep 1; done
    sleep 20
    until kubectl apply -f /files/node.yaml; do sleep 1; done
    sleep infinity
  node.yaml: |
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: calico-node, namespace: calico-system}
    spec:
      selector: {matchLabels: {k8s-app: calico-node}}
      template:
        metadata: {labels: {k8s-app: calico-node}}
        spec:
          hostNetwork: true
          terminationGracePeriodSeconds: 0
          tolerations: [{operator: Exists}]
          containers:
          - name: calico-node
            image: "@pause@"
            command: [/usr/bin/bash, /files/node.sh]
            env:
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: HOST, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: PATH, value: "/usr/local/bin:/usr/sbin:/usr/bin"}
            securityContext: {privileged: true}
            startupProbe: {exec: {command: [/usr/bin/test, -e, /dev/shm/ready]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 300}
            volumeMounts:
            - {name: cni, mountPath: /net.d}
            - {name: files, mountPath: /files}
            - {name: usr, mountPath: /usr, readOnly: true}
            - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
            - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
          volumes:
          - {name: files, configMap: {name: files}}
          - {name: cni, hostPath: {path: /etc/cni/net.d}}
          - {name: usr, hostPath: {path: /usr}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: tigera-operator, namespace: tigera-operator}
spec:
  selector: {matchLabels: {name: operator}}
  template:
    metadata: {labels: {name: operator}}
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists}]
      containers:
      - name: operator
        image: "@pause@"
        command: [/usr/bin/bash, /files/operator.sh]
        volumeMounts:
        - {name: files, mountPath: /files}
        - {name: usr, mountPath: /usr, readOnly: true}
        - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
        - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
      volumes:
      - {name: files, configMap: {name: files}}
      - {name: usr, hostPath: {path: /usr}}
---
apiVersion: operator.tigera.io/v1
kind: Installation
metadata: {name: default}
spec: {calicoNetwork: {ipPools: [{cidr: 10.244.0.0/16}]}}

# A pod network that depends on the cluster as Calico does. Its CNI plugin keeps the addresses in the API, and fails ADD
# and DEL without it. A DaemonSet in its own namespace installs the plugin and sets the routes. With CRASH, that agent
# exits after it has installed the plugin, as calico-node does without Typha. Its programs are the node's.
apiVersion: v1
kind: Namespace
metadata: {name: stand-in-network}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: stand-in-network}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: default, namespace: stand-in-network}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: files, namespace: stand-in-network}
data:
  ipam.sh: |
    #!/bin/bash
    [ "$CNI_COMMAND" = VERSION ] && exec echo '{"cniVersion": "1.0.0", "supportedVersions": ["1.0.0"]}'
    prefix=$(grep -oP '"prefix": ?"\K[0-9.]+') owner=${CNI_CONTAINERID:0:60}
    ask() { kubectl --kubeconfig=/etc/cni/net.d/stand-in-kubeconfig --request-timeout=5s "$@" 2>&1; }
    fail() { echo "{\"code\": 11, \"msg\": \"error getting addresses: ${1//[^[:alnum:] .:]/}\"}"; exit 1; }
    addresses=/api/v1/namespaces/stand-in-network/configmaps
    if [ "$CNI_COMMAND" = DEL ]; then said=$(ask delete --raw "$addresses?labelSelector=owner=$owner") || fail "$said"; fi
    [ "$CNI_COMMAND" = ADD ] || exit 0
    until address=$prefix.$((RANDOM % 250 + 2))
      said=$(ask create --raw $addresses -f - <<<"{\"metadata\": {\"name\": \"$address\", \"labels\": {\"owner\": \"$owner\"}}}"); do
      [[ $said = *AlreadyExists* ]] || fail "$said"
    done
    echo "{\"cniVersion\": \"1.0.0\", \"ips\": [{\"address\": \"$address/24\", \"gateway\": \"$prefix.1\"}]}"
  agent.sh: |
    set -e
    account=/var/run/secrets/kubernetes.io/serviceaccount
    until range=$(kubectl get node $NODE -o 'jsonpath={.spec.podCIDR}') && [ -n "$range" ]; do sleep 1; done
    install /files/ipam.sh /bin.d/stand-in-ipam.new && mv /bin.d/stand-in-ipam.new /bin.d/stand-in-ipam
    echo '{"current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
      "clusters": [{"name": "c", "cluster": {"server": "https://'$KUBERNETES_SERVICE_HOST'",
        "certificate-authority-data": "'$(base64 -w0 $account/ca.crt)'"}}],
      "users": [{"name": "u", "user": {"token": "'$(<$account/token)'"}}]}' >/net.d/stand-in-kubeconfig
    echo '{"cniVersion": "1.0.0", "name": "stand-in", "plugins": [{"type": "bridge", "bridge": "cni0",
      "isDefaultGateway": true, "hairpinMode": true, "kubeconfig": "/etc/cni/net.d/stand-in-kubeconfig",
      "ipam": {"type": "stand-in-ipam", "prefix": "'${range%.0/24}'"}}]}' >/net.d/next
    mv /net.d/next /net.d/10-stand-in.conflist
    [ -z "$CRASH" ] || { echo "cannot connect to the datastore"; exit 1; }
    touch /dev/shm/ready
    format='{.metadata.name} {.status.addresses[0].address} {.spec.podCIDR}{"\n"}'
    while sleep 1; do
      kubectl get nodes --watch -o "jsonpath=$format" | while read -r name address range; do
        [ $name = $NODE ] || ip route replace $range via $address proto 80 || true
      done
    done
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: stand-in-network}
spec:
  selector: {matchLabels: {name: agent}}
  updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}
  template:
    metadata: {labels: {name: agent}}
    spec:
      hostNetwork: true
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists}]
      containers:
      - name: agent
        image: "@pause@"
        command: [/usr/bin/bash, /files/agent.sh]
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        securityContext: {privileged: true}
        startupProbe: {exec: {command: [/usr/bin/test, -e, /dev/shm/ready]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 300}
        volumeMounts:
        - {name: files, mountPath: /files}
        - {name: configuration, mountPath: /net.d}
        - {name: plugins, mountPath: /bin.d}
        - {name: usr, mountPath: /usr, readOnly: true}
        - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
        - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
      volumes:
      - {name: files, configMap: {name: files}}
      - {name: configuration, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
      - {name: plugins, hostPath: {path: /opt/cni/bin}}
      - {name: usr, hostPath: {path: /usr}}

#!/bin/bash
# Starts kube-router in the firewall's pod.
set -eu

# Prints those of the comma-separated addresses or ranges that contain the character.
containing() {
  local each
  for each in ${2//,/ }; do
    if [[ $each == *"$1"* ]]; then echo "$each"; fi
  done
}

# kube-router takes the tunnel's address for that of a pod without rules, and would reject what the
# node itself sends to other nodes' pods. No pod of this node takes part in that traffic.
exempt_tunnel() {
  local tool=$1 chain=KUBE-ROUTER-$2 rule=("$3" kcluster-vxlan -j RETURN)
  "$tool" -w -N "$chain" 2>/dev/null || true
  "$tool" -w -C "$chain" "${rule[@]}" 2>/dev/null || "$tool" -w -I "$chain" "${rule[@]}"
}

# kube-router exits if it is to filter an IP family in which the Node has no address.
flags=()
add_family() {
  local number=$1 character=$2 tool=$3 range
  if [[ $POD_RANGES != *"$character"* || $NODE_ADDRESSES != *"$character"* ]]; then
    flags+=("--enable-ipv$number=false")
    return
  fi
  flags+=("--enable-ipv$number=true")
  for range in $(containing "$character" "$SERVICE_RANGES"); do
    flags+=("--service-cluster-ip-range=$range")
  done
  exempt_tunnel "$tool" INPUT -i
  exempt_tunnel "$tool" OUTPUT -o
}
add_family 4 . iptables
add_family 6 : ip6tables

# A connection that is begun before kube-proxy has written its rules hangs for 30 seconds.
until timeout 1 bash -c ": </dev/tcp/$KUBERNETES_SERVICE_HOST/$KUBERNETES_SERVICE_PORT" 2>/dev/null; do
  echo "waiting for the API server at $KUBERNETES_SERVICE_HOST, which needs kube-proxy"
  sleep 0.5
done

exec kube-router --run-firewall=true --netpol-default-deny --run-router=false --run-service-proxy=false \
  --enable-cni=false --hostname-override="$NODE_NAME" --health-addr=127.0.0.1 "${flags[@]}"

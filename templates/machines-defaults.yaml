# yaml-language-server: $schema=kcluster.schema.json
# A cluster for `kcluster apply -f FILE`. Paths are relative to this file.
# For your editor to check it: kcluster config print schema > kcluster.schema.json
apiVersion: kcluster.dev/v1alpha1
kind: Machines
# For all machines: user, port, identityFile. ~/.ssh/config, the agent and known_hosts apply as always.
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane}
- {name: cka-worker1, address: 192.168.1.21, role: worker, labels: {disk: ssd}}
- name: cka-worker2
  address: 192.168.1.22  # at which the other machines reach it
  role: worker
  # ssh: {host: worker2.example.com, port: 2222}
  # taints: [dedicated=batch:NoSchedule]
# With several control planes each node balances the API itself, unless you set this or a controlPlaneEndpoint below.
# endpoint: {virtualIP: 192.168.1.10}
install: packages   # or `bundle FILE` for machines without internet access, or nothing
runtime: containerd # or cri-o
podNetwork: bridge  # or vxlan across routers, calico, flannel, none, or manifests by path or https URL: [a.yaml, b.yaml]
# backup: {schedule: daily, keep: 7, directory: /var/backups}
# or off-site: {destination: s3://BUCKET/PREFIX, s3: {endpoint: https://minio.example.com}, keyFile: backup.key}
# registries: [{name: docker.io, mirrors: [{url: "https://harbor.example.com/docker-hub"}]}]
# proxy: {http: "http://proxy.example.com:3128", noProxy: [.example.com]}
# files: [{path: /etc/kubernetes/audit-policy.yaml, source: audit-policy.yaml, role: control-plane}]
# kubelet: [{role: worker, settings: {maxPods: 200}}]
# addons: [{name: storage, manifests: addons/storage}]
---
# InitConfiguration, KubeletConfiguration and KubeProxyConfiguration may follow.
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3

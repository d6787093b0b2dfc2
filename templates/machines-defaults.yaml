# A cluster for `kcluster apply -f FILE`. Paths are relative to this file.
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
  # taints: [{key: dedicated, value: batch, effect: NoSchedule}]
# Several control planes need this, or a controlPlaneEndpoint below.
# endpoint: {virtualIP: 192.168.1.10}
install: packages   # or `bundle FILE` (images only), or nothing
runtime: containerd # or cri-o
podNetwork: bridge  # or none, or the paths or https URLs of manifests: [operator.yaml, resources.yaml]
# backup: {schedule: daily, keep: 7, directory: /var/backups}
# or off-site: {destination: s3://BUCKET/PREFIX, s3: {endpoint: https://minio.example.com}, keyFile: backup.key}
---
# InitConfiguration, KubeletConfiguration and KubeProxyConfiguration may follow.
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3

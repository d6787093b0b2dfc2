# yaml-language-server: $schema=kcluster.schema.json
# A cluster for `kcluster apply -f FILE`. Paths are relative to this file.
# For your editor to check it: kcluster config print schema > kcluster.schema.json
apiVersion: kcluster.dev/v1alpha1
kind: Machines
# For all machines: user, port, identityFile. ~/.ssh/config, the agent and known_hosts apply as always.
# In a file that several people share, leave out the user: each has theirs in ~/.ssh/config, or adds --ssh-user.
ssh: @ssh@
# The address is the one at which the other machines reach it. With `taints: []`, a control plane also runs your pods.
machines:
@machines@
# With several control planes each node balances the API itself, unless you set this or a controlPlaneEndpoint below.
# endpoint: {virtualIP: 192.168.1.10}
install: packages   # or `bundle FILE` for machines without internet access, or nothing
bundle: {systems: @systems@}   # what `kcluster bundle create` takes packages for
runtime: @runtime@ # containerd or cri-o
# vxlan works in clouds and across routers, and bridge only on a plain network segment; neither enforces NetworkPolicies.
podNetwork: @network@  # or calico, flannel, none, or manifests by path or https URL: [a.yaml, b.yaml]
renewCertificates: true   # with a daily timer on each control plane
# users: [{name: ana, role: edit, namespaces: [shop]}]   # `kcluster kubeconfig user ana -f FILE` prints her kubeconfig
# notify: {urlFile: notify-url.txt}   # a Slack webhook or an ntfy topic hears when something is wrong
profile: hardened   # an audit log, verified kubelets, no anonymous access, and more of the CIS benchmark
# packages: [nfs-common, open-iscsi]
# kernelModules: [iscsi_tcp]
# sysctls: {vm.max_map_count: 262144}
# A new cluster encrypts its Secrets, and each control plane keeps seven daily backups on its own disk. For a bucket:
# backup: {destination: s3://BUCKET/PREFIX, s3: {endpoint: https://minio.example.com}, keyFile: backup.key}
# registries: [{name: docker.io, mirrors: [{url: "https://harbor.example.com/docker-hub"}]}]
# proxy: {http: "http://proxy.example.com:3128", noProxy: [.example.com]}
# files: [{path: /etc/kubernetes/audit-policy.yaml, source: audit-policy.yaml, role: control-plane}]
# kubelet: [{role: worker, settings: {maxPods: 200}}]
# Add-ons by name, or your own as {name: storage, manifests: addons/storage}.
@addons@
---
# InitConfiguration, KubeletConfiguration and KubeProxyConfiguration may follow.
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: @version@

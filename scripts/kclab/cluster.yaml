# What a cluster in the lab needs to be told, as any user would tell it.
# The lab puts the node's own address and the wanted version in the places of these.
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint:
  advertiseAddress: 192.168.1.20
nodeRegistration:
  criSocket: unix:///run/containerd/containerd.sock
  ignorePreflightErrors:
    # The host may have cgroup v1, an error since 1.35, and a node does not see the host's kernel configuration.
    - SystemVerification
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3
networking:
  podSubnet: 10.244.0.0/16
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
# Since 1.35 the kubelet otherwise refuses to start on cgroup v1.
failCgroupV1: false
# Nodes share the machine's disk, of which 15 % may be more than what it has left for anybody.
evictionHard:
  memory.available: 100Mi
  nodefs.available: 1%
  nodefs.inodesFree: 1%
  imagefs.available: 1%
  imagefs.inodesFree: 1%
imageGCHighThresholdPercent: 99
imageGCLowThresholdPercent: 98
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
# A node of the lab shares its kernel, so it must not set kernel-wide connection limits.
conntrack:
  maxPerCore: 0
  min: 0

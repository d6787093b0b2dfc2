# CRI-O and Calico. kcluster chooses the release of Calico, and gives it the podSubnet below.
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane}
- {name: cka-worker1, address: 192.168.1.21, role: worker}
- {name: cka-worker2, address: 192.168.1.22, role: worker}
runtime: cri-o
podNetwork: calico
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3
networking:
  podSubnet: 10.244.0.0/16

# One control plane and two workers on one network segment.
#   kcluster apply --file three-machines.yaml
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane}
- {name: cka-worker1, address: 192.168.1.21, role: worker}
- {name: cka-worker2, address: 192.168.1.22, role: worker}
podNetwork: bridge
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3

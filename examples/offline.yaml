# Machines without a registry or a package server. They have containerd and the kubelet already.
#   kcluster bundle create --kubernetes-version v1.37.3 --output images.tar    # where a registry is reachable
#   kcluster apply -f offline.yaml
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane}
- {name: cka-worker1, address: 192.168.1.21, role: worker}
- {name: cka-worker2, address: 192.168.1.22, role: worker}
install: bundle images.tar
podNetwork: bridge
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3

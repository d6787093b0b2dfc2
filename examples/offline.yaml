# Blank machines without internet access. Everything comes from one signed file.
#   kcluster bundle create --file offline.yaml --sign-key sign.pem   # on a connected computer
#   kcluster apply --file offline.yaml
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane}
- {name: cka-worker1, address: 192.168.1.21, role: worker}
- {name: cka-worker2, address: 192.168.1.22, role: worker}
install: bundle site.tar
bundle:
  publicKey: sign.pub
  systems: [ubuntu-24.04/amd64]
podNetwork: bridge
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3

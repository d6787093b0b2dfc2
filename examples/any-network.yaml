# Three control planes and two workers in two subnets, reached from outside through NAT.
# It needs no load balancer, no virtual IP and no network add-on.
#   kcluster apply --file any-network.yaml
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane, ssh: {host: 203.0.113.20}}
- {name: cka-control2, address: 192.168.1.23, role: control-plane, ssh: {host: 203.0.113.23}}
- {name: cka-control3, address: 192.168.2.24, role: control-plane, ssh: {host: 203.0.113.24}}
- {name: cka-worker1, address: 192.168.1.21, role: worker, ssh: {host: 203.0.113.21}}
- {name: cka-worker2, address: 192.168.2.22, role: worker, ssh: {host: 203.0.113.22}}
podNetwork: vxlan
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3

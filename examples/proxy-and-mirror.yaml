# Machines that reach the internet only through a proxy, and pull images from the company's mirror.
#   MIRROR_PASSWORD=... kcluster apply --file proxy-and-mirror.yaml
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane}
- {name: cka-worker1, address: 192.168.1.21, role: worker}
- {name: cka-worker2, address: 192.168.1.22, role: worker, labels: {size: large}, taints: ["dedicated=batch:NoSchedule"]}
podNetwork: bridge
proxy:
  http: http://proxy.example.com:3128
  noProxy: [.example.com]
registries:
- name: registry.k8s.io
  mirrors:
  - url: https://harbor.example.com/kubernetes
    caFile: company-ca.crt
    credentials: {username: robot$cluster, passwordEnv: MIRROR_PASSWORD}
files:
- path: /etc/kubernetes/audit-policy.yaml
  role: control-plane
  content: |
    apiVersion: audit.k8s.io/v1
    kind: Policy
    rules: [{level: Metadata}]
kubelet:
- labels: {size: large}
  settings: {maxPods: 200, systemReserved: {cpu: 500m, memory: 1Gi}}
addons: [metrics-server]
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3
apiServer:
  extraArgs:
  - {name: audit-policy-file, value: /etc/kubernetes/audit-policy.yaml}
  - {name: audit-log-path, value: "-"}

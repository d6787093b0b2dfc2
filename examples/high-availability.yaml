# Three control planes that share a virtual IP, with encrypted backups in a bucket.
#   (umask 077; openssl genpkey -algorithm X25519 -out backup.key)
#   openssl pkey -in backup.key -pubout -out backup.pub
#   AWS_PROFILE=backups kcluster apply --file high-availability.yaml
apiVersion: kcluster.dev/v1alpha1
kind: Machines
ssh: {user: ubuntu}
machines:
- {name: cka-control, address: 192.168.1.20, role: control-plane}
- {name: cka-control2, address: 192.168.1.23, role: control-plane}
- {name: cka-control3, address: 192.168.1.24, role: control-plane}
- {name: cka-worker1, address: 192.168.1.21, role: worker}
- {name: cka-worker2, address: 192.168.1.22, role: worker}
endpoint: {virtualIP: 192.168.1.10}  # a free address of the same subnet
podNetwork: bridge
backup:
  destination: s3://backups/prod
  s3: {endpoint: "https://minio.example.com"}
  publicKey: backup.pub  # the control planes get only this
  keyFile: backup.key    # for restores; keep it outside the cluster
  schedule: daily
  keep: 7
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.37.3

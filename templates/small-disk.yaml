---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration:
  # A control plane's disk is smaller than 32 GB. Remove this line once you have enlarged it.
  ignorePreflightErrors: [Disk]

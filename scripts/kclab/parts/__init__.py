"""The lab's real components and images, kept in a cache outside the checkout.

Binaries are built from Go modules, except for prebuilt.py's Kubernetes; the images are packed around
them. What the other lab code may rely on is the layout below `cache.root()`:

    bin/kubernetes-vX/   every command of Kubernetes vX, and of the current one kubeadm's own e2e suite
    bin/etcd-V/ bin/containerd-V/ bin/cni-V/ bin/coredns-V/
    images/vX/NAME.tar   docker-archive tars under the tags kubeadm vX asks for
    log/PART.log         what the last build of each part printed
"""

# shellcheck shell=bash
# A machine as `kcluster apply` finds it: sshd, and an ordinary user who may use sudo.
apt-get update -q
apt-get install -q -y --no-install-recommends openssh-server sudo libfaketime
useradd --create-home --shell /bin/bash --password '*' ubuntu
echo 'ubuntu ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ubuntu

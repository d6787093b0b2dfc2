#!/bin/bash
# layer.sh PART LOWER SCRIPT WORD...: runs PART/given/SCRIPT in the root that the folders LOWER (a:b, the topmost
# first) are together; what it changes is left in PART/upper. Run it as `unshare --mount --pid --fork`.
set -euo pipefail
part=$1 lower=$2 script=$3
shift 3
mount --make-rprivate /
mount -t overlay -o "lowerdir=$lower,upperdir=$part/upper,workdir=$part/work" kcluster-lab "$part/root"
cd "$part/root"
mount -t proc proc proc
mount -t tmpfs tmpfs run
"$(dirname "$0")/files/usr/local/lib/lab-isolate" "$PWD"
mount -t tmpfs tmpfs tmp
mkdir tmp/given
mount --bind -o ro "$part/given" tmp/given
# no exec: systemctl knows a root that is being built by its difference from that of process 1
env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C DEBIAN_FRONTEND=noninteractive \
  chroot . /bin/bash -euo pipefail "/tmp/given/$script" "$@"
rm -f var/cache/apt/*.bin

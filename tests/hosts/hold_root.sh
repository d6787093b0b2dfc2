#!/bin/bash
# hold_root.sh ROOT: makes ROOT the root of this mount namespace, prints a line, and keeps it until its input ends.
# Run it as `unshare --mount`. Its mounts are shared with its children, as under systemd.
set -euo pipefail
mount --bind "$1" "$1"
cd "$1"
for each in proc sys dev; do mount --rbind /$each $each; done
mount -t tmpfs -o mode=755 tmpfs run
pivot_root . mnt
umount --lazy /mnt
mount --make-rshared /
echo ready
exec cat

"""An upload beside rclone, and a recovery onto three blank machines beside etcdutl and kubeadm in a script."""

import os
import re
import shlex
import subprocess
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

import real_servers
from bench.changes import cpu_bounds, fresh_lab, time_until_ready
from bench.measure import line
from bench.storage import TOOLS, Etcd
from kclab.balancer import ADDRESS as BALANCER
from kclab.cluster import Cluster, configured
from kclab.settings import CONTROL_PLANES, KCLUSTER, KUBERNETES
from live.changes import sh
from live.protected_site import FROM_FILE, RESTORE, ProtectedSite

MEGABYTES = 200
FILL = """head -c 700000 /dev/urandom | base64 -w0 >/root/filler
export KUBECONFIG=/etc/kubernetes/admin.conf
for n in $(seq {}); do kubectl create cm filler$n --from-file /root/filler; done"""


def _seconds(*commands, variables=None):
    began = time.monotonic()
    for argv in commands:
        subprocess.run(argv, env=variables, check=True, capture_output=True)
    return time.monotonic() - began


def upload(rounds):
    """From etcd to the bucket, encrypted. rclone trusts the store's checksum; the second line reads back as well."""
    with ExitStack() as stack:
        store, folder = (
            stack.enter_context(real_servers.minio()),
            Path(stack.enter_context(tempfile.TemporaryDirectory())),
        )
        etcd = Etcd(MEGABYTES * 2 // 3)
        stack.callback(etcd.end)
        (folder / "key").write_bytes(os.urandom(32))
        (folder / "key").chmod(0o600)
        ours = [KCLUSTER, "--rootfs", folder, "etcd", "backup", f"s3://{real_servers.BUCKET}/ours", "--key-file=/key"]
        password = store.rclone("obscure", "bench").check().out.strip()
        crypt = [
            *store.rclone_command(),
            f"--crypt-remote=store:{real_servers.BUCKET}/theirs",
            f"--crypt-password={password}",
        ]
        saved, taken = folder / "saved", []
        saved.mkdir()
        for _ in range(rounds):
            mine = _seconds([*ours, "--endpoints", etcd.url], variables=store.variables)
            theirs = _seconds([*etcd.ctl(), saved / "db"], [*crypt, "copy", "--ignore-times", saved, ":crypt:"])
            taken.append((mine, theirs, theirs + _seconds([*crypt, "check", "--download", saved, ":crypt:"])))
        size = (saved / "db").stat().st_size / 1e6
    mine, plain, checked = zip(*taken, strict=True)
    return "\n".join(
        line(name, "s", goal, {"kcluster": list(mine), "kubeadm": list(theirs)}) + f"  {size:.0f} MB, beside rclone"
        for name, goal, theirs in (("upload", 1.2, plain), ("+ check", None, checked))
    )


def _by_hand(site, archive):
    """The archive lies on the laptop, unencrypted, as it would after a download."""
    first, *others = site.named("control-plane")

    def ssh(node, script, redirect=""):
        login = f"ssh -oStrictHostKeyChecking=accept-new ubuntu@{node.address}"
        return sh(site.laptop, f"{login} {shlex.quote(f'sudo sh -ec {shlex.quote(script)}')} {redirect}")

    peer = f"https://{first.address}:2380"
    ssh(first, "tar -xC /root", f"<{archive}")
    said = ssh(
        first,
        f"""cd /root/files; cp --parents etc/kubernetes/pki/*ca.* etc/kubernetes/pki/sa.* etc/kubernetes/pki/etcd/ca.* /
etcdutl snapshot restore /root/snapshot.db --data-dir /var/lib/etcd --name {first.name} --mark-compacted \\
  --initial-cluster {first.name}={peer} --initial-advertise-peer-urls {peer} --bump-revision 1000000000
kubeadm init --config /root/cluster.yaml --upload-certs --ignore-preflight-errors=DirAvailable--var-lib-etcd
kubectl --kubeconfig /etc/kubernetes/admin.conf delete node {" ".join(node.name for node in others)}""",
    )
    flags = (
        re.search(rf"--{flag} \S+", said)[0] for flag in ("token", "discovery-token-ca-cert-hash", "certificate-key")
    )
    join = f"kubeadm join {BALANCER} --control-plane {' '.join(flags)} --ignore-preflight-errors=SystemVerification"
    for node in others:
        ssh(node, join)
    Cluster(site.lab, first, "kubeadm").connect()


def _recover(site, way):
    site.destroy(*CONTROL_PLANES)
    nodes = [site.reinstall(name) for name in CONTROL_PLANES]
    for node in nodes:
        site.cluster.equip(node)
    nodes[0].push(TOOLS / "etcdutl", "/usr/local/bin/etcdutl", "0755")
    nodes[0].push(configured(nodes[0], KUBERNETES, endpoint=BALANCER), "/root/cluster.yaml")
    return time_until_ready(site.first, nodes, way)


def recover(rounds):
    """Both have haproxy and the images. kcluster also downloads and decrypts the backup."""
    with fresh_lab() as lab, ExitStack() as stack:
        site = ProtectedSite(lab, CONTROL_PLANES)
        site.protect(stack.enter_context)
        lab.balancer().up(site.nodes)
        site.settings = f"controlPlaneEndpoint: {BALANCER}"
        site.apply()
        sh(site.nodes[0], FILL.format(MEGABYTES * 1_000_000 // 940_000))
        size = site.drive("etcd", "backup", *FROM_FILE)["snapshot"]["totalSize"] / 1e6
        sh(site.nodes[0], "kcluster etcd backup /root/plain.tar")  # one from the file would be encrypted
        site.laptop.push(site.nodes[0].read("/root/plain.tar"), "/root/plain.tar")
        ways = (lambda: site.run(*RESTORE, "--skip-check").check(), lambda: _by_hand(site, "/root/plain.tar"))
        runs = [(*_recover(site, ways[0]), _recover(site, ways[1])[0]) for _ in range(rounds)]
    ours, cpu, theirs = zip(*runs, strict=True)
    shown = line("recover", "s", 0.3, {"kcluster": list(ours), "kubeadm": list(theirs)})
    return f"{shown}  {size:.0f} MB  {cpu_bounds(cpu)}"

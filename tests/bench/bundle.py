"""Creating a bundle and bringing its images to one control plane and two workers, against scripts that do the same."""

import time
from collections.abc import Callable
from contextlib import ExitStack
from statistics import median

from bench.changes import fresh_lab
from bench.usage import usage
from kclab.parts.chosen import CURRENT
from kclab.settings import CONTROL, WORKERS
from kclab.systems import System
from live import image_store
from live.changes import sh
from live.offline_site import CREATE, OfflineSite
from live.ssh_site import APPLY
from live.strike import Event, strike
from servers.repository import KUBERNETES

SOURCES = f"""deb [signed-by=/root/debian-archive-keyring.gpg] https://deb.debian.org/debian bookworm main
deb [signed-by=/root/debian-archive-keyring.gpg] https://{KUBERNETES.format(minor=CURRENT.rpartition(".")[0])}/ /
"""
BY_SCRIPT = f"""mkdir -p /root/made/lists/partial /root/made/debs; cd /root/made
apt="-q -o Dir::State::status=/dev/null -o Dir::State::Lists=$PWD/lists -o APT::Sandbox::User=root"
apt-get $apt update
names=$(apt-get $apt install -s --no-install-recommends containerd haproxy cri-tools 'kubelet={CURRENT[1:]}-*' \
  'kubectl={CURRENT[1:]}-*' | awk '/^Inst/ {{ print $2 "=" substr($3, 2) }}')
(cd debs; apt-get $apt download $names)
for image in $(kcluster config images list --kubernetes-version {CURRENT}); do
  skopeo copy -q --dest-oci-accept-uncompressed-layers docker://$image oci:images:$image
done
tar -C images -cf images.tar .; tar -cf packages.tar debs"""
TO_EACH = """for address in {}; do
  (scp -q /root/made/images.tar ubuntu@$address: && ssh ubuntu@$address sudo ctr -n k8s.io images import images.tar) &
  jobs="$jobs $!"
done; for job in $jobs; do wait $job; done"""
LOADING = "load the bundle's images"


class Site(OfflineSite):
    system = System("debian12", ssh=True)


def seconds(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def deliver(site: Site) -> float:
    """The check of the bundle, and the time from the first machine's transfer until the last has its images."""
    moments: dict[str, list[float]] = {}

    def have_all_loaded(event: Event) -> bool:
        began = event["event"] == "began" and event["text"] == LOADING
        if not event["subject"] and (began or len(moments.get(event["machine"], ())) == 1):
            moments.setdefault(event["machine"], []).append(time.monotonic())
        return sum(map(len, moments.values())) == 2 * len(site.nodes)

    check = seconds(lambda: sh(site.laptop, "kcluster bundle verify /root/site.tar --bundle-key /root/sign.pub"))
    assert strike(site.laptop, ["kcluster", "--progress=json", *APPLY], have_all_loaded).killed
    return check + max(each[1] for each in moments.values()) - min(each[0] for each in moments.values())


def one_round(site: Site) -> list[float]:
    def timed(script: str) -> float:
        return seconds(lambda: site.laptop.exec(["sh", "-ec", script], timeout=900).check())

    def forget_images() -> None:
        for node in site.nodes:
            image_store.remove_all_but(set(), node)
        sh(site.laptop, "sync")

    sh(site.laptop, "rm -rf /root/.cache /root/site.tar /root/made; sync")
    taken = [timed(CREATE), timed(BY_SCRIPT)]
    forget_images()
    taken.append(deliver(site))
    forget_images()
    return [*taken, timed(TO_EACH.format(" ".join(node.address for node in site.nodes)))]


def create_and_deliver(rounds: int) -> str:
    with fresh_lab() as lab, ExitStack() as stack:
        site = Site(stack.callback, lab, (CONTROL, *WORKERS), CURRENT)
        site.document["hooks"] = [{"name": "stop", "when": "beforeJoin", "run": "false"}]
        site.laptop.push(SOURCES.encode(), "/etc/apt/sources.list.d/packages.list")
        sh(site.laptop, "chmod 755 /root; apt-get update -q; apt-get install -qy --no-install-recommends skopeo")
        site.write()
        memory = usage(site.laptop.command(["sh", "-c", CREATE])).resident / 1e6
        size = int(sh(site.laptop, "stat -c %s /root/site.tar")) / 1e6
        site.refused()  # which installs the packages
        taken = [one_round(site) for _ in range(rounds)]
    made, scripted, delivered, copied = (median(column) for column in zip(*taken, strict=False))
    rows = (("create", made, "skopeo and apt", scripted), ("deliver", delivered, "scp and ctr", copied))
    return f"a bundle of {size:.0f} MB, created in {memory:.0f} MB of memory\n" + "\n".join(
        f"{what}: kcluster {ours:.1f} s, {peer} {theirs:.1f} s, ratio {ours / theirs:.2f} (to reach: 0.7)"
        for what, ours, peer, theirs in rows
    )

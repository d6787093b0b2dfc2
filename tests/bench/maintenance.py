"""What the clients of a lived-in cluster notice of an upgrade, and of a renewal."""

import time
from collections.abc import Callable
from functools import partial
from statistics import median

from kclab import Lab
from kclab.parts.chosen import CURRENT
from kclab.settings import CONTROL, CONTROL_PLANES
from kclab.shell import wait
from live.changes import sh
from live.protected_site import FROM_FILE, ProtectedSite
from live.ssh_site import APPLY
from live.tenants import lived_in_site, raise_version

IGNORED = "--ignore-preflight-errors=SystemVerification"
KUBEADMS_DEFAULTS = """apiServer:
  extraArgs:
  - {name: shutdown-delay-duration, value: 0s}
  - {name: shutdown-watch-termination-grace-period, value: 0s}"""
Work = Callable[[ProtectedSite], object]
Figures = dict[str, tuple[float, float]]  # failed requests and the longest gap, by stream; "time" has the seconds


def upgrade_by_kubeadm(site: ProtectedSite, drains: bool = True) -> None:
    """As kubernetes.io describes it, node by node and without a pause. A new kubelet restarts the API server under
    the next kubectl, which is then typed again."""

    def kubectl(*words: str) -> None:
        wait(f"kubectl {words[0]}", 120, lambda: site.cluster.kubectl(*words).ok, 1)

    for node in site.nodes:
        sh(node, f"kubeadm upgrade {f'apply {CURRENT} --yes' if node.name == CONTROL else 'node'} {IGNORED}")
        if drains:
            kubectl("drain", node.name, "--ignore-daemonsets")
        sh(node, "systemctl daemon-reload; systemctl restart kubelet")
        if drains:
            kubectl("uncordon", node.name)


def measure(control_planes: list[str], tool: str, works: dict[str, Work]) -> dict[str, Figures]:
    lab = Lab("benchmaint")
    lab.down()
    try:
        site, tenants = lived_in_site(lab, control_planes, KUBEADMS_DEFAULTS if tool.startswith("kubeadm") else "")
        figures = {}
        for name, work in works.items():
            if name == "upgrade":
                raise_version(site)
            with tenants.clients(site.nodes[-1], tenants.streams(site)) as seen:
                began = time.monotonic()
                work(site)
                took = time.monotonic() - began
                tenants.await_ready()
            figures[name] = {stream: (len(each["failures"]), each["gap"]) for stream, each in seen.items()}
            figures[name]["time"] = (0, took)
        return figures
    finally:
        lab.down()


def compare(control_planes: list[str], rounds: int, tools: dict[str, dict[str, Work]]) -> str:
    taken = [{tool: measure(control_planes, tool, works) for tool, works in tools.items()} for _ in range(rounds)]
    lines = [f"maintenance of {len(control_planes)} + 2: median time; the most failed requests and the longest gap"]
    for tool, works in tools.items():
        for work in works:
            figures = [each[tool][work] for each in taken]
            lines.append(f"  {tool}, {work}: {median(each['time'][1] for each in figures):.0f} s")
            for stream in sorted(figures[0].keys() - {"time"}):
                failed, gaps = zip(*(each[stream] for each in figures), strict=True)
                lines.append(f"    {stream:<24}{max(failed):>6.0f}{max(gaps):>8.1f} s")
    return "\n".join(lines)


def upgrade(site: ProtectedSite) -> object:
    return site.drive(*APPLY)


def one_control_plane(rounds: int) -> str:
    return compare([CONTROL], rounds, {"kcluster": {"upgrade": upgrade}, "kubeadm": {"upgrade": upgrade_by_kubeadm}})


def three_control_planes(rounds: int) -> str:
    ours: dict[str, Work] = {
        "renewal": lambda site: site.drive("certs", "renew", "all", *FROM_FILE),
        "upgrade": upgrade,
    }
    return compare(list(CONTROL_PLANES), rounds, {"kcluster": ours, "kubeadm": {"upgrade": upgrade_by_kubeadm}})


def without_drains(rounds: int) -> str:
    tools: dict[str, dict[str, Work]] = {
        "kcluster": {"upgrade": lambda site: site.drive(*APPLY, "--drain-for-patches=false")},
        "kubeadm without drains": {"upgrade": partial(upgrade_by_kubeadm, drains=False)},
    }
    return compare(list(CONTROL_PLANES), rounds, tools)

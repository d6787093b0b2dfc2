"""Kubernetes' conformance suite, on a cluster with VXLAN and the API balancer that was upgraded and restored.

Each pass is noted at once, so a run that was stopped or has failed goes on with the rest, on a new cluster. The notes
go when every spec has passed.
"""

import re
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest

from conformance import specs
from extent import OPTIONAL
from kclab import Lab
from kclab.parts import conformance
from kclab.parts.versions import CURRENT, PREVIOUS
from kclab.seed import bring_archive, bring_images, bring_programs
from kclab.settings import CACHE, CONTROL, REPOSITORY
from kclab.shell import say
from live.changes import sh
from live.internet import Internet
from live.protected_site import FROM_FILE, RESTORE, ProtectedSite
from live.tenants import WORKERS
from servers import registry

RESULTS = REPOSITORY / "build/conformance"
PASSES = RESULTS / f"passed-{CURRENT}.txt"
# Most specs wait most of the time. Each start of the suite takes seconds of CPU time, so they go in batches.
AT_ONCE, BATCH = 5, 10
# What the lab cannot show: a part of a spec's name, and the reason.
NOT_IN_THE_LAB = {
    "ImageVolume should succeed with pod and pull policy of Always": "it needs an image that is built on Alpine Linux",
}


def reason_not_to_run(name):
    return next((reason for part, reason in NOT_IN_THE_LAB.items() if part in name), None)


def lived_cluster(lab, stack):
    site = ProtectedSite(lab, (CONTROL, *WORKERS), PREVIOUS)
    internet = Internet(stack.callback, lab, site.nodes)
    registry.publish_image(internet.served, CACHE / conformance.ARCHIVE)  # for the specs that always pull
    site.document["podNetwork"] = "vxlan"
    site.settings = "controlPlaneEndpoint: 127.0.0.1:7445"
    site.apply()
    site.version = CURRENT
    for node in site.nodes:
        bring_programs(node, CURRENT)
        bring_images(node, CURRENT)
    site.apply()
    site.drive("etcd", "backup", *FROM_FILE, "/root/saved.tar", "--no-encrypt")
    site.kubectl("create", "configmap", "after-the-backup")
    site.drive(*RESTORE, "/root/saved.tar")
    assert "after-the-backup" not in site.data()
    assert {each["status"]["nodeInfo"]["kubeletVersion"] for each in site.cluster.objects("nodes")} == {CURRENT}
    for node in site.nodes:
        sh(node, "systemctl is-active kcluster-api-balancer && ip link show kcluster-vxlan")
        bring_archive(node, CACHE / conformance.ARCHIVE)
    return site


def suite_command(stack):
    """It runs in the control plane's network, and so reaches the API through that node's balancer."""
    lab = Lab("conformance")
    lab.down()
    stack.callback(lab.down)
    control = lived_cluster(lab, stack).cluster.control
    kubeconfig = Path(stack.enter_context(tempfile.TemporaryDirectory()), "admin.conf")
    kubeconfig.write_bytes(control.read("/etc/kubernetes/admin.conf"))
    flags = [f"--kubeconfig={kubeconfig}", f"--kubectl-path={specs.SUITE.with_name('kubectl')}"]
    return ["ip", "netns", "exec", control.full_name, specs.SUITE, "--provider=skeleton", *flags]


def run_pending(pending, outcomes):
    with ExitStack() as stack:
        command = suite_command(stack)

        def run(batch):
            log = RESULTS / (re.sub(r"\W+", "-", batch[0])[:150].strip("-") + ".log")
            found = specs.run(batch, command, log)
            outcomes.update(found)
            with PASSES.open("a") as notes:
                notes.write("".join(f"{name}\n" for name in batch if found[name] == specs.PASSED))
            failed = sum(each != specs.PASSED for each in outcomes.values())
            say(f"{len(outcomes)} of {len(specs.names())} specs have run; {failed} failed")

        alone = [name for name in pending if specs.needs_cluster_alone(name)]
        together = [name for name in pending if name not in alone]
        for names, at_once in ((together, AT_ONCE), (alone, 1)):
            count = max(-(-len(names) // BATCH), min(at_once, len(names)))
            with ThreadPoolExecutor(at_once) as pool:  # neighbours in the list are alike, so a batch takes every nth
                list(pool.map(run, [names[first::count] for first in range(count)]))


@pytest.fixture(scope="module")
def outcomes():
    RESULTS.mkdir(parents=True, exist_ok=True)
    found = dict.fromkeys(PASSES.read_text().splitlines() if PASSES.exists() else [], specs.PASSED)
    if pending := [name for name in specs.names() if name not in found and not reason_not_to_run(name)]:
        run_pending(pending, found)
    if set(found.values()) == {specs.PASSED}:
        PASSES.unlink()
    return found


def test_the_suite_lists_its_specs_and_each_exception_is_one_of_them():
    assert len(specs.names()) > 400
    assert [part for part in NOT_IN_THE_LAB if sum(part in name for name in specs.names()) != 1] == []


@pytest.mark.parametrize("name", specs.names())
def test_spec(name, outcomes):
    if reason := reason_not_to_run(name):
        pytest.skip(f"{OPTIONAL}not run in the lab: {reason}")
    assert outcomes[name] == specs.PASSED

"""Kubernetes' conformance suite, on a cluster with VXLAN and the API balancer that was upgraded and restored."""

import pytest

from conformance.specs import PASSED, Specs
from extent import OPTIONAL
from kclab.parts import conformance
from kclab.parts.versions import CURRENT, PREVIOUS
from kclab.seed import bring_archive, bring_images, bring_programs
from kclab.settings import CACHE, CONTROL
from live.changes import sh
from live.internet import Internet
from live.protected_site import FROM_FILE, RESTORE, ProtectedSite
from live.tenants import WORKERS
from servers import registry

NOT_IN_THE_LAB = {
    "ImageVolume should succeed with pod and pull policy of Always": "it needs an image that is built on Alpine Linux",
}
SPECS = Specs(conformance.SUITE, "[Conformance]", NOT_IN_THE_LAB)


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
    return site.cluster.control


@pytest.fixture(scope="module")
def outcomes():
    return SPECS.outcomes(CURRENT, lived_cluster)


def test_the_suite_lists_its_specs_and_each_exception_is_one_of_them():
    assert len(SPECS.names) > 400
    assert [part for part in NOT_IN_THE_LAB if sum(part in name for name in SPECS.names) != 1] == []


@pytest.mark.parametrize("name", SPECS.names)
def test_spec(name, outcomes):
    if reason := SPECS.reason_not_to_run(name):
        pytest.skip(f"{OPTIONAL}not run in the lab: {reason}")
    assert outcomes[name] == PASSED

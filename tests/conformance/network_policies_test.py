"""Kubernetes' NetworkPolicy specs, on each built-in network with the firewall that `apply` installs."""

from functools import partial
from pathlib import Path

import pytest

from conformance.specs import PASSED, Specs
from extent import OPTIONAL
from kclab.parts import conformance
from kclab.seed import bring_archive
from kclab.settings import CACHE, CONTROL, WORKERS
from live.policies import bring_firewall
from live.ssh_site import Site

HAS_SCTP = Path("/proc/net/sctp").exists()
NOT_IN_THE_LAB = {} if HAS_SCTP else {"[Feature:SCTPConnectivity]": "the host's kernel has not loaded SCTP"}
SPECS = Specs(conformance.POLICY_SUITE, "[Feature:NetworkPolicy]", NOT_IN_THE_LAB)


def two_nodes(network, lab, stack):
    """Both take pods, so that connections stay on a node and also cross between the two."""
    site = Site(lab, (CONTROL, WORKERS[0]))
    site.declines_firewall = False
    site.document["podNetwork"] = network
    bring_firewall(*site.nodes)
    site.apply()
    site.cluster.kubectl("taint", "node", CONTROL, "node-role.kubernetes.io/control-plane-").check()
    for node in site.nodes:
        bring_archive(node, CACHE / conformance.POLICY_ARCHIVE)
    return site.cluster.control


@pytest.fixture(scope="module", params=["bridge", "vxlan"])
def outcomes(request):
    return SPECS.outcomes(request.param, partial(two_nodes, request.param))


def test_the_suite_lists_its_specs():
    assert len(SPECS.names) > 40


@pytest.mark.parametrize("name", SPECS.names)
def test_spec(name, outcomes):
    if reason := SPECS.reason_not_to_run(name):
        pytest.skip(f"{OPTIONAL}not run in the lab: {reason}")
    assert outcomes[name] == PASSED

"""What the live tests begin with: a lab of their own, booted nodes, a cluster."""

from __future__ import annotations

import atexit
import os
import unittest

from kclab import Lab, Node
from kclab.cluster import Cluster
from kclab.seed import seed
from kclab.settings import CONTROL, KUBERNETES
from kclab.systems import System

Test = type[unittest.TestCase]
# RSA keys took a seventh of the CPU time. FirstScreen and the tools' tests still have them.
os.environ.setdefault("KCLUSTER_LAB_KEYS", "ECDSA-P256")


def own_lab(test: Test, name: str) -> Lab:
    """Nothing of it is there before or after the test's class."""
    lab = Lab(name)
    lab.down()
    test.addClassCleanup(lab.down)
    atexit.register(lab.down)  # no cleanup of a class runs if its setUpClass is interrupted
    return lab


def booted(lab: Lab, name: str = CONTROL, version: str = KUBERNETES, system: System = System()) -> Node:
    node = lab.node(name).up(version, system)
    seed(node, version)
    return node


def unmade(test: Test, lab_name: str, tool: str = "kcluster", version: str = KUBERNETES,
           system: System = System()) -> Cluster:
    """Its first control plane has booted and has the tool, no more."""
    lab = own_lab(test, lab_name)
    cluster = Cluster(lab, booted(lab, version=version, system=system), tool)
    cluster.equip(cluster.control)
    return cluster


def made(test: Test, lab_name: str, tool: str = "kcluster", version: str = KUBERNETES,
         system: System = System()) -> Cluster:
    """Its first control plane stands."""
    cluster = unmade(test, lab_name, tool, version, system)
    if code := cluster.init(version):
        raise AssertionError(f"{tool} init ended with {code}")
    return cluster

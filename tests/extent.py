"""Which tests run only on request, and which may be skipped in CI."""

import os
import unittest

import pytest

from kclab.settings import KCLUSTER

ALL = bool(os.environ.get("KCLUSTER_TEST_ALL"))
# In CI a skipped test counts as failed, unless its reason begins with this.
OPTIONAL = "optional: "
long = unittest.skipUnless(ALL, f"{OPTIONAL}it runs in the -all form of its suite, or when its live class is named")
# For a test of the simulated fleet that takes over ten seconds, mostly for whole upgrades. The gate leaves it out.
slow = pytest.mark.slow


def native_only(reason: str):
    """Skips a test when the program under test is the cross build, which runs in qemu-user."""
    return unittest.skipIf(KCLUSTER.parent.name == "emulated", OPTIONAL + reason)

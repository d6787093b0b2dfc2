"""One cluster that lives through many tests, each of which can also run alone."""

import unittest
from collections import Counter
from functools import wraps

from kclab.shell import LabError


class SharedCluster(unittest.TestCase):
    """Each test finds a working cluster and leaves one. conftest.py runs them in the order in which they are written,
    and the groups of tests in the order in which the class names them."""

    maxDiff = None
    failed = ""  # the test before this one, if it has failed; conftest.py sets it
    broken_by = ""

    def __init_subclass__(cls):
        cls.outcomes = {}
        groups = (base for base in cls.__bases__ if not issubclass(base, unittest.TestCase))
        names = Counter(name for group in groups for name in vars(group) if not name.startswith("__"))
        if hidden := [name for name, count in names.items() if count > 1]:
            raise TypeError(f"two groups of {cls.__name__} define {hidden}")

    def setUp(self):
        """A test that has broken the cluster stays the only one that fails."""
        if self.failed and not self.broken_by:
            try:
                self.cluster.wait_settled(limit=30)
            except LabError:
                type(self).broken_by = self.failed
        type(self).failed = ""
        if self.broken_by:
            self.skipTest(f"the cluster has not worked since {self.broken_by}")


def once(step):
    """For a test or a step that later tests need, and therefore call. It runs once on a cluster."""

    @wraps(step)
    def run(self):
        if step not in self.outcomes:
            self.outcomes[step] = False
            step(self)
            self.outcomes[step] = True
        elif not self.outcomes[step]:
            self.skipTest(f"it needs {step.__name__}, which has failed")

    return run

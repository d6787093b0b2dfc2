"""What pytest needs to know about these tests."""

import os
import sys
from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parent
sys.path.insert(0, str(TESTS.parent / "scripts"))  # the tests' nodes are the lab's


def pytest_collection_modifyitems(items):
    # a class that another module imports runs only in its own
    items[:] = [item for item in items if not item.cls or item.cls.__module__ == item.module.__name__]
    if reason := os.environ.get("KCLUSTER_SKIP"):
        for item in items:
            item.add_marker(pytest.mark.skip(reason=reason))

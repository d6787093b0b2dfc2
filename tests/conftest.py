"""What pytest needs to know about these tests."""

import json
import math
import os
import sys
import time
from functools import cache
from pathlib import Path

import pytest
from xdist.scheduler import LoadScopeScheduling

TESTS = Path(__file__).resolve().parent
sys.path.insert(0, str(TESTS.parent / "scripts"))  # the tests' nodes are the lab's

import shards  # noqa: E402
from extent import OPTIONAL  # noqa: E402


class ByWorkUnit(LoadScopeScheduling):
    def _split_scope(self, nodeid):
        return shards.work_unit(nodeid)


def pytest_xdist_make_scheduler(config, log):
    return ByWorkUnit(config, log)


def class_of(item):
    return f"{item.module.__name__}.{item.parent.name}"


@cache
def is_left_out(name):
    """Decided once for each class, when its turn comes."""
    deadline = float(os.environ.get("KCLUSTER_SHARD_DEADLINE", "inf"))
    return name.startswith("live.") and time.time() + shards.recorded_seconds(name) > deadline


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    if is_left_out(class_of(item)):
        pytest.skip(f"{OPTIONAL}no time was left; run scripts/test {shards.pytest_name(class_of(item))}")


def pytest_collection_modifyitems(items):
    """Large live classes start first, then new ones and the longest: none is left to run alone at the end."""
    seconds = json.loads(shards.DURATIONS.read_text())
    # a class that another module imports runs only in its own
    items[:] = [item for item in items if not item.cls or item.cls.__module__ == item.module.__name__]
    items.sort(key=lambda item: -seconds.get(class_of(item), math.inf))
    items.sort(key=lambda item: shards.work_unit(item.nodeid) != "large")
    if reason := os.environ.get("KCLUSTER_SKIP"):
        for item in items:
            item.add_marker(pytest.mark.skip(reason=reason))

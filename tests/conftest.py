"""What pytest needs to know about these tests."""

import os
import sys
import time
from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parent
sys.path.insert(0, str(TESTS.parent / "scripts"))  # the tests' nodes are the lab's


def _shares_a_cluster(item):
    return hasattr(item.cls, "broken_by")


def _order_as_written(items):
    """unittest orders by name. The name of a test's group also selects it."""
    first, places = {}, {}
    for index, item in enumerate(items):
        places[item] = (index,)
        if _shares_a_cluster(item):
            group = next(each for each in item.cls.__mro__ if item.name in vars(each))
            item.extra_keyword_matches.add(group.__name__)
            line = list(vars(group)).index(item.name)
            places[item] = (first.setdefault(item.cls, index), item.cls.__mro__.index(group), line)
    items.sort(key=places.get)


@pytest.hookimpl(tryfirst=True)  # before -k selects
def pytest_collection_modifyitems(items):
    # a class that another module imports runs only in its own
    items[:] = [item for item in items if not item.cls or item.cls.__module__ == item.module.__name__]
    _order_as_written(items)
    if reason := os.environ.get("KCLUSTER_SKIP"):
        for item in items:
            item.add_marker(pytest.mark.skip(reason=reason))


def pytest_runtest_logstart(location):
    from kclab.progress import add_to_timeline

    add_to_timeline(f"== {location[2]}", time.monotonic())


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    if not report.failed or item.path.parent.name != "live":
        return
    job = item.cls.__name__
    if _shares_a_cluster(item):
        item.cls.failed = item.name
        job += f"::{item.name}"
    if hasattr(report.longrepr, "addsection"):
        report.longrepr.addsection("to repeat it", f"scripts/test {job}")

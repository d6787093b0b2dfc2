"""What pytest needs to know about these tests."""

import json
import math
import sys
from pathlib import Path

TESTS = Path(__file__).resolve().parent
sys.path.insert(0, str(TESTS.parent / "scripts"))  # the tests' nodes are the lab's


def pytest_collection_modifyitems(items):
    """The longest live classes start first, and new ones before those: none is left to run alone at the end."""
    seconds = json.loads((TESTS / "live/durations.json").read_text())
    # a class that another module imports runs only in its own
    items[:] = [item for item in items if not item.cls or item.cls.__module__ == item.module.__name__]
    items.sort(key=lambda item: -seconds.get(f"{item.module.__name__}.{item.parent.name}", math.inf))

"""Lists and runs the [Conformance] specs of Kubernetes' e2e.test."""

import json
import os
import re
import subprocess
import tempfile
from functools import cache
from pathlib import Path

from kclab.parts import conformance
from kclab.settings import CACHE

SUITE = CACHE / conformance.SUITE.outputs[0]
PASSED = "passed"


def _reports(argv, log):
    """Each spec's report, by its name. Empty if the suite did not get as far."""
    with tempfile.TemporaryDirectory() as scratch:
        report = Path(scratch, "report.json")
        argv = [*argv, "--ginkgo.no-color", f"--ginkgo.json-report={report}"]
        variables = os.environ | {"HOME": scratch}  # for kubectl's cache
        subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=scratch, env=variables)
        specs = json.loads(report.read_text())[0]["SpecReports"] if report.exists() else []
    return {
        " ".join(filter(None, [*each["ContainerHierarchyTexts"], each["LeafNodeText"]])): each
        for each in specs
        if each["LeafNodeType"] == "It"
    }


@cache
def names():
    found = _reports([SUITE, "--ginkgo.dry-run"], subprocess.DEVNULL)
    return sorted(name for name in found if "[Conformance]" in name)


def needs_cluster_alone(name):
    return "[Serial]" in name or "[Disruptive]" in name


def run(chosen, command, log):
    """By name, PASSED or why not. A spec that skips itself has not passed."""
    focus = "|".join(re.escape(name).replace("\\ ", " ") + "$" for name in chosen)
    with log.open("w") as output:
        found = _reports([*command, f"--ginkgo.focus={focus}"], output)

    def outcome(report):
        state = report.get("State", "not run")
        return state if state == PASSED else f"{state}: {report.get('Failure', {}).get('Message', '')}\nsee {log}"

    return {name: outcome(found.get(name, {})) for name in chosen}

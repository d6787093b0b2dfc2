"""Lists and runs specs of Kubernetes' e2e.test.

Each pass is noted at once, so a run that was stopped or has failed goes on with the rest, on a new cluster. The notes
go when every spec has passed.
"""

import json
import os
import re
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from kclab import Lab
from kclab.settings import CACHE, REPOSITORY
from kclab.shell import say

RESULTS = REPOSITORY / "build/conformance"
PASSED = "passed"
# Most specs wait most of the time. Each start of the suite takes seconds of CPU time, so they go in batches.
AT_ONCE, BATCH = 5, 10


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


def _needs_cluster_alone(name):
    return "[Serial]" in name or "[Disruptive]" in name


def _run_batch(chosen, command, log):
    """By name, PASSED or why not. A spec that skips itself has not passed."""
    focus = "|".join(re.escape(name).replace("\\ ", " ") + "$" for name in chosen)
    with log.open("w") as output:
        found = _reports([*command, f"--ginkgo.focus={focus}"], output)

    def outcome(report):
        state = report.get("State", "not run")
        return state if state == PASSED else f"{state}: {report.get('Failure', {}).get('Message', '')}\nsee {log}"

    return {name: outcome(found.get(name, {})) for name in chosen}


class Specs:
    """Those of the suite that `part` builds whose names have the label. `not_in_the_lab` has what the lab cannot show:
    a part of a spec's name, and the reason."""

    def __init__(self, part, label, not_in_the_lab):
        self.program, self.not_in_the_lab = CACHE / part.outputs[0], not_in_the_lab
        found = _reports([self.program, "--ginkgo.dry-run"], subprocess.DEVNULL)
        self.names = sorted(name for name in found if label in name)

    def reason_not_to_run(self, name):
        return next((reason for part, reason in self.not_in_the_lab.items() if part in name), None)

    def outcomes(self, run_name, create_cluster):
        """By name. `create_cluster(lab, stack)` returns a control plane."""
        passes = RESULTS / run_name / "passed.txt"
        passes.parent.mkdir(parents=True, exist_ok=True)
        found = dict.fromkeys(passes.read_text().splitlines() if passes.exists() else [], PASSED)
        if pending := [name for name in self.names if name not in found and not self.reason_not_to_run(name)]:
            with ExitStack() as stack:
                lab = Lab("conformance" + re.sub(r"\W", "", run_name))
                lab.down()
                stack.callback(lab.down)
                self._run(pending, self._command(create_cluster(lab, stack), stack), passes, found)
        if set(found.values()) == {PASSED}:
            passes.unlink()
        return found

    def _command(self, control, stack):
        """It runs in the control plane's network, and so reaches the API through that node's balancer, if any."""
        kubeconfig = Path(stack.enter_context(tempfile.TemporaryDirectory()), "admin.conf")
        kubeconfig.write_bytes(control.read("/etc/kubernetes/admin.conf"))
        flags = [f"--kubeconfig={kubeconfig}", f"--kubectl-path={self.program.with_name('kubectl')}"]
        return ["ip", "netns", "exec", control.full_name, self.program, "--provider=skeleton", *flags]

    def _run(self, pending, command, passes, outcomes):
        def run(batch):
            log = passes.with_name(re.sub(r"\W+", "-", batch[0])[:150].strip("-") + ".log")
            found = _run_batch(batch, command, log)
            outcomes.update(found)
            with passes.open("a") as notes:
                notes.write("".join(f"{name}\n" for name in batch if found[name] == PASSED))
            failed = sum(each != PASSED for each in outcomes.values())
            say(f"{len(outcomes)} of {len(self.names)} specs have run; {failed} failed")

        alone = [name for name in pending if _needs_cluster_alone(name)]
        together = [name for name in pending if name not in alone]
        for names, at_once in ((together, AT_ONCE), (alone, 1)):
            count = max(-(-len(names) // BATCH), min(at_once, len(names)))
            with ThreadPoolExecutor(at_once) as pool:  # neighbours in the list are alike, so a batch takes every nth
                list(pool.map(run, [names[first::count] for first in range(count)]))

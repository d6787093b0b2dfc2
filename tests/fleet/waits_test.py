"""No wait outlives its subject: a Node, a pod or an etcd member is removed while a command waits."""

import random
import re
import unittest

from extent import ALL, slow
from fleet.cases import CASES
from fleet.laws_test import SEED

COMMANDS = ("prune", "reconfigure", "upgrade", "rollback", "reboot", "renew", "rotate", "encrypt")
FAULTS_EACH = 1
# An API server dies with its etcd member. Requests to it, and its kube-proxy, get their usual minute or two.
# So does the check that all API servers are there, before a change of encryption.
TIMED_OUT = r"timed out after \w+ waiting for (?!the API server \(|kube-proxy to write its rules|every API server)"
RETRY = re.compile(r"the API server \(|the next attempt")  # of one request, which has no such subject


def deletion(path):
    return {"do": "api", "method": "DELETE", "path": path, "body": None}


def removals(wait):
    """Of the machine that the wait names; otherwise of a worker and a control plane."""
    named = re.findall(r"\b[cw]\d\b", wait)
    for name in named or ("w1", "c2"):
        yield deletion(f"/api/v1/nodes/{name}")
        yield deletion(f"/api/v1/namespaces/kube-system/pods/kube-proxy-{name}")
        if name.startswith("c"):
            yield {"do": "expel", "on": name}
        else:
            yield deletion(f"/api/v1/namespaces/default/pods/web-{name}")


class RemovedWhileAwaited(unittest.TestCase):
    def run_with(self, case, fault):
        with case.start().scenario() as fleet:
            case.prepare(fleet)
            return fleet.run(*case.words, fault=fault)

    def test_the_error_names_the_node_that_was_deleted(self):
        fault = {"wait": "w1 to be ready", "requests": [deletion("/api/v1/nodes/w1")]}
        self.assertIn("the Node w1 was deleted during this run", self.run_with(CASES["reboot"], fault).error)

    def test_the_error_names_the_member_that_was_removed(self):
        fault = {"wait": "c2 to be ready", "requests": [{"do": "expel", "on": "c2"}]}
        self.assertIn("the etcd member of c2 was removed", self.run_with(CASES["reboot"], fault).error)

    def test_a_rotation_does_not_go_on_without_a_machine_whose_node_was_deleted(self):
        fault = {"wait": "the step to take effect", "requests": [deletion("/api/v1/nodes/c2")]}
        self.assertIn("the Node c2 was deleted during this run", self.run_with(CASES["rotate"], fault).error)

    def test_a_defragmentation_does_not_wait_for_a_member_that_was_removed(self):
        fault = {"wait": "etcd after the defragmentation of c3", "requests": [{"do": "expel", "on": "c3"}]}
        self.assertEqual(self.run_with(CASES["defrag"], fault).error, "")

    @slow
    def test_no_command_times_out(self):
        for name in COMMANDS:
            case = CASES[name]
            waits = [each for each in self.run_with(case, None).check().waits if not RETRY.match(each)]
            faults = [{"wait": wait, "requests": [removal]} for wait in waits for removal in removals(wait)]
            self.assertTrue(faults, name)
            for fault in faults if ALL else random.Random(SEED).sample(faults, FAULTS_EACH):
                with self.subTest(name, fault=fault):
                    self.assertNotRegex(self.run_with(case, fault).error, TIMED_OUT)

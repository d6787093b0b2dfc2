"""Users' phases, checks and hooks, with the examples of their guide. tests/live/upkeep_test.py runs real programs."""

import json
import re

import jsonschema
import yaml

from extent import slow
from fleet.laws import leftovers
from fleet.simulation import APPLY, NEW, OLD, FleetTest, blank_fleet, kill_driver
from kclab.settings import REPOSITORY

GUIDE = (REPOSITORY / "docs/guides/own-phases.md").read_text()
PHASES, HOOKS = re.findall(r"(?s)```yaml\n(.*?)```", GUIDE)
SCHEMA = json.loads((REPOSITORY / "docs/schemas/phase-input.json").read_text())
DECLARED = "/etc/kcluster/phases.d/own.yaml"
REBOOT = ("reboot", "--yes")
UPGRADE = ("upgrade", "apply", NEW, "--yes")
LINES = "\n".join(f"line {number}" for number in range(30))


def inputs(run):
    """What each of the user's programs was given, with the machine that it ran on."""
    found = [re.match(r"(\S+): timeout .* sh (\{.*\}) ", line) for line in run.programs]
    given = [(match[1], json.loads(match[2])) for match in found if match]
    for _, facts in given:
        jsonschema.validate(facts, SCHEMA)
    return given


def ran(run):
    return [f"{machine}: {facts['action']} {facts['name']}" for machine, facts in inputs(run)]


def phase(**keys):
    return json.dumps({"apiVersion": "kcluster.dev/v1alpha1", "kind": "Phase", "name": "mine", "run": "work", **keys})


class PhasesOfANewNode(FleetTest):
    start = staticmethod(blank_fleet)

    def setUp(self):
        super().setUp()
        for name in ("c1", "w1"):
            self.fleet.write(name, DECLARED, PHASES)

    def test_init_and_join_run_the_check_and_the_phase(self):
        self.assertEqual({each.split()[-1] for each in ran(self.fleet.run(*APPLY, "--dry-run").check())}, {"DataDisk"})
        mounted = [facts for _, facts in inputs(self.fleet.run(*APPLY).check()) if facts["name"] == "mount-data"]
        self.assertEqual(
            [(each["command"], each["node"]["name"], each["node"]["role"]) for each in mounted],
            [("init", "c1", "control-plane"), ("join", "w1", "worker")],
        )

    def test_a_failed_check_refuses_the_run_before_any_change(self):
        self.fleet.fail_program("findmnt", output="/data is not in fstab")
        self.assertRegex(self.refused(*APPLY), r"(?s)DataDisk.*exit code 1.*/data is not in fstab")

    def test_a_failed_phase_shows_its_last_lines_and_the_next_run_repeats_it(self):
        self.fleet.fail_program("w1: timeout --kill-after=5 300", output=LINES, times=1)
        failed = self.fleet.run(*APPLY)
        self.assertRegex(failed.error, r"(?s)mount-data failed with exit code 1:\s+line 20.*line 29.*user/mount-data")
        self.assertNotIn("w1", self.fleet.nodes())
        self.assertIn("user/mount-data", self.fleet.run("history", on="w1").out)
        self.assertIn("w1: run mount-data", ran(self.fleet.run(*APPLY)))


class PhasesOfARunningNode(FleetTest):
    def version(self):
        return self.fleet.machines()["c1"]["pods"]["kube-apiserver"].rpartition(":")[2]

    def test_a_failure_rolls_the_upgrade_back_and_then_undoes_the_phase(self):
        self.fleet.write("c1", DECLARED, phase(command="upgrade apply", after="control-plane", undo="back"))
        self.assertEqual(ran(self.fleet.run(*UPGRADE, "--dry-run", on="c1").check()), [])
        self.fleet.fail_program("sh -c work", times=1)
        failed = self.fleet.run(*UPGRADE, on="c1")
        self.assertEqual((failed.exit, ran(failed), self.version()), (1, ["c1: run mine", "c1: undo mine"], OLD))
        ((_, facts),) = inputs(self.fleet.run(*UPGRADE, on="c1").check())
        self.assertEqual((facts["previousKubernetesVersion"], facts["kubernetesVersion"]), (OLD, self.version()))
        self.assertEqual(ran(self.fleet.run("upgrade", "rollback", "--yes", on="c1").check()), ["c1: undo mine"])

    def test_reconfigure_renewal_and_removal_run_them_too(self):
        for name, before, words in (
            ("reconfigure apply", "swap", ("--yes", "--set=apiServer.extraArgs.audit-log-maxage=7")),
            ("certs renew", "etcd", ("all",)),
            ("node remove", "drain", ("w2",)),
        ):
            self.fleet.write("c1", DECLARED, phase(command=name, before=before))
            ((machine, facts),) = inputs(self.fleet.run(*name.split(), *words, on="c1").check())
            self.assertEqual((machine, facts["command"]), ("c1", name))

    def test_it_runs_alone_or_is_skipped_by_its_name(self):
        self.fleet.write("w1", DECLARED, phase(command="reset", before="cleanup-node"))
        self.assertEqual(ran(self.fleet.run("reset", "phase", "user/mine", on="w1").check()), ["w1: run mine"])
        self.assertIn("mine", self.fleet.run("reset", "--force", "--skip-phases=user/mone", on="w1").remedy)
        self.assertEqual(ran(self.fleet.run("reset", "--force", "--skip-phases=user/mine", on="w1").check()), [])

    def test_a_faulty_declaration_is_refused_before_any_change_and_can_be_skipped(self):
        self.fleet.write("w1", "/opt/work", "", 0o777)
        good = {"command": "reset", "before": "cleanup-node"}
        for text, mode, says in (
            (phase(**good), 0o666, "others can change it"),
            (phase(**good, run="/opt/work now"), 0o644, "would run /opt/work as root"),
            (phase(**good, run="bash '/opt/work'"), 0o644, "would run /opt/work as root"),
            (phase(command="reset", before="cleanup-nod"), 0o644, "did you mean cleanup-node?"),
            (phase(command="status", before="x"), 0o644, 'the command "status" runs no phases'),
            (phase(**good, undo="back"), 0o644, "never rolled back"),
            (phase(**good, after="preflight"), 0o644, "exactly one of before and after"),
            (phase(**good, name="../x"), 0o644, "invalid name"),
            (f"{phase(**good)}\n---\n{phase(**good)}", 0o644, "already declares mine"),
        ):
            self.fleet.write("w1", DECLARED, text, mode)
            self.assertIn(says, self.refused("reset", "--force", on="w1"))
        self.fleet.run("reset", "--force", "--skip-phases=user", on="w1").check()


class Hooks(FleetTest):
    ROUND = ("laptop: run balancer", "{}: run ceph", "laptop: run balancer-again")

    def setUp(self):
        super().setUp()
        self.fleet.file |= yaml.safe_load(HOOKS)
        self.fleet.write("laptop", "/root/balancer", "", 0o755)

    def rounds(self, *workers):
        return [line.format(name) for name in workers for line in self.ROUND]

    @slow
    def test_they_surround_each_drain_of_a_reboot_an_upgrade_and_its_rollback(self):
        dry = self.fleet.run(*REBOOT, "--dry-run").check()
        self.assertRegex(dry.out, r"w1 +run the hook balancer locally.*\nw1 +drain, reboot\nw1 +run the hook ceph")
        self.assertEqual(ran(dry), [])
        self.fleet.cluster["kubernetesVersion"] = NEW
        for words in (REBOOT, APPLY, ("upgrade", "rollback", "--yes")):
            self.assertEqual(ran(self.fleet.run(*words).check()), self.rounds("w1", "w2"))

    def test_the_guides_input_is_what_a_hook_gets(self):
        shown = json.loads(re.search(r"(?s)```json\n(.*?)```", GUIDE)[1])
        shown |= {"kubernetesVersion": OLD, "node": {"address": "10.0.1.4", "name": "w1", "role": "worker"}}
        self.assertIn(("w1", shown), inputs(self.fleet.run(*REBOOT)))

    def test_one_with_retry_is_repeated_until_it_succeeds(self):
        self.fleet.fail_program("ceph health", times=3)
        self.assertEqual(ran(self.fleet.run(*REBOOT).check()).count("w1: run ceph"), 4)

    def test_after_a_timeout_no_other_machine_goes_down_until_it_has_succeeded(self):
        self.fleet.file["hooks"][1]["timeout"] = "9s"
        self.fleet.fail_program("ceph health", times=5, output="HEALTH_WARN")
        self.assertRegex(
            self.fleet.run(*REBOOT).error, r"(?s)ceph timed out after 9s:\s+HEALTH_WARN.*--skip-hooks ceph"
        )
        self.assertEqual(self.fleet.machines()["w2"]["boots"], 0)
        self.assertEqual(ran(self.fleet.run(*REBOOT).check()), self.rounds("w1", "w2")[1:])
        self.assertEqual(leftovers(self.fleet), [])

    def test_another_command_runs_those_that_a_killed_one_has_left(self):
        self.fleet.run(*REBOOT, fault=kill_driver(["w1", "run systemctl reboot", 1]))
        self.assertEqual(ran(self.fleet.run(*APPLY).check()), self.rounds("w1")[1:])
        self.assertEqual(leftovers(self.fleet), [])

    def test_a_failed_step_undoes_the_hook_before_it(self):
        self.fleet.fail_program("w1: env --chdir=/")
        self.assertEqual(ran(self.fleet.run(*REBOOT, "--run=patch")), ["laptop: run balancer", "laptop: undo balancer"])

    def test_they_are_skipped_by_name(self):
        self.assertIn('no hook "cef"', self.refused(*REBOOT, "--skip-hooks=cef"))
        self.assertNotIn("w1: run ceph", ran(self.fleet.run(*REBOOT, "--skip-hooks=ceph").check()))

    def test_a_missing_program_is_refused_before_the_first_drain(self):
        self.fleet.file["hooks"][1]["run"] = ["/opt/wait-for-ceph"]
        self.assertIn("/opt/wait-for-ceph, which this machine does not have", self.refused(*REBOOT))

    def test_a_machine_joins_only_after_its_hook(self):
        self.fleet.file["hooks"] = [{"name": "disk", "when": "beforeJoin", "run": "mount /data"}]
        self.fleet.add("w3", "worker")
        self.fleet.fail_program("mount /data", times=1)
        self.assertEqual((self.fleet.run(*APPLY).exit, "w3" in self.fleet.nodes()), (1, False))
        self.assertEqual((ran(self.fleet.run(*APPLY).check()), "w3" in self.fleet.nodes()), (["w3: run disk"], True))

    def test_a_run_that_is_killed_between_two_hooks_before_the_drain_leaves_the_later_ones_due(self):
        self.fleet.file["hooks"].append({"name": "flush", "when": "beforeDrain", "role": "worker", "run": "flush"})
        killed = self.fleet.run(*REBOOT, fault=kill_driver(["w1", "step run the hook flush", 1]))
        self.assertEqual(ran(killed), ["laptop: run balancer", "w1: run flush"])
        self.assertEqual(ran(self.fleet.run(*APPLY).check()), self.rounds("w1")[1:])
        self.assertEqual(leftovers(self.fleet), [])

    def test_after_a_failed_hook_before_the_drain_and_its_undo_nothing_is_due(self):
        self.fleet.file["hooks"].append({"name": "flush", "when": "beforeDrain", "role": "worker", "run": "flush"})
        self.fleet.fail_program("sh -c flush")
        self.assertIn("laptop: undo balancer", ran(self.fleet.run(*REBOOT)))
        self.assertEqual(leftovers(self.fleet), [])

"""A cluster's whole life in random order: whatever ran before, a command refuses, succeeds or can be continued.

KCLUSTER_LIFE="7 8" runs those seeds in the long tests, and KCLUSTER_LIFE="upgrade@5 renew:all" those steps.
"""

import json
import os
import time
from contextlib import ExitStack, contextmanager

import pytest

from extent import long
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.shell import LabError, say, wait
from life_steps import as_text, assert_outcomes, draw, parse, shortest
from live.changes import SUMS, install_haproxy, kcluster, result, sh, take_etcd_step
from live.clusters import booted
from live.life_operations import CommandError, KilledError, Operations
from live.remedies import post_mortem
from live.sequences import Sequences
from live.tenants import Tenants
from live.traffic import NOTHING, Allowance, assert_stream

CHOSEN = os.environ.get("KCLUSTER_LIFE", "")
STEPS = int(os.environ.get("KCLUSTER_LIFE_STEPS", "40"))
SHORTENING_ATTEMPTS = int(os.environ.get("KCLUSTER_LIFE_ATTEMPTS", "12"))  # each one needs a new cluster
# The usual limit would end a long life on a busy host, and always before its failure has been shortened.
an_hour_for_each_attempt = pytest.mark.timeout(3600 * (1 + SHORTENING_ATTEMPTS))
JOIN_EVERY = 10
REPLACING_PODS = ("rotate", "stage", "network")
POD_START = Allowance("", 600, "the restored data name pods that were replaced, and those get a minute to start")
# With an ordinary node's share of two busy cores, kube-proxy can take longer to write its rules than the application's
# pods sleep before they stop.
CPU_WEIGHT = 8
FAILURES = (AssertionError, CommandError, LabError)


class Life:
    """Runs steps on a cluster. `possible` holds the sets of names that its data may consist of now."""

    def __init__(self, test):
        self.test, self.cluster = test, test.cluster
        self.operations = Operations(test.control_planes)
        self.possible, self.in_backup, self.before_restores = {frozenset()}, {}, set()
        self.outcomes, self.done = [], []
        self.traffic = ExitStack()

    def live(self, steps):
        with self.traffic:
            self.judge_traffic(NOTHING)
            self.take(steps)

    def judge_traffic(self, allowance):
        """The application's requests, from now until the next call."""

        @contextmanager
        def judged(tenants):
            with tenants.clients(self.cluster.control, {"application": tenants.application()}) as seen:
                yield
            assert_stream(seen, "application", allowance)

        self.traffic.close()
        self.traffic.enter_context(judged(self.test.tenants))

    def take(self, steps):
        """A killed step is continued only after the next one has run, so that they meet."""
        self.write_data(0)
        self.test.store_token()
        self.attempt(parse("backup")[0], 0)
        self.test.assertEqual(self.outcomes.pop(), "succeeded", "the first backup")
        killed = None
        for number, step in enumerate(steps, 1):
            replaced = any(each.operation in REPLACING_PODS for each in self.done)
            if replaced and step.operation in ("restore", "undo") and not killed:
                self.judge_traffic(POD_START)
            self.done.append(step)
            if not self.attempt(step, number, 0 if killed else step.killed_at, beside=killed):
                killed = (step, number)
                continue
            if killed:
                self.attempt(*killed, continuing=True)
            killed = None
            self.check(number)
        if killed:
            self.attempt(*killed, continuing=True)
        self.check(len(steps) + 1, joins=True)

    def files(self):
        return [sh(node, SUMS) for node in self.operations.nodes]

    def attempt(self, step, number, killed_at=0, beside=None, continuing=False):
        """False if it was killed. After an error it has either changed nothing, or works when it is repeated."""
        before, target, began = self.files(), self.data_after(step), time.monotonic()
        outcome, detail = "continued" if continuing else "succeeded", ""
        try:
            self.operations.perform(step, number, killed_at)
        except KilledError as error:
            outcome, detail = "killed", error
            for node in self.operations.nodes:
                kcluster(node, "recover").check()  # its timer would, within seconds
        except CommandError as error:
            self.test.assertIn("try: ", str(error))
            self.test.assertNotRegex(str(error), "has no flag|a bug in kcluster")
            outcome, detail = "refused", error
            if self.files() != before and not beside:
                say(f"{step} failed: {error}")
                self.operations.perform(step, number)
                outcome = "repeated"
        if outcome == "killed" or (outcome == "refused" and beside):
            self.possible = self.possible | target
        elif outcome != "refused":
            self.possible = target
        for backup in self.operations.backups:
            self.in_backup.setdefault(backup, self.possible)
        self.outcomes.append(outcome)
        say(f"life {number}: {step} {outcome} in {time.monotonic() - began:.0f} s {detail}")
        return outcome != "killed"

    def data_after(self, step):
        if step.operation == "restore":
            self.before_restores |= self.possible
            return self.in_backup[self.operations.backup_for(step.variant)]
        return set(self.before_restores) if step.operation == "undo" else self.possible

    def write_data(self, number):
        name = f"data{number}"
        self.test.store(name)
        self.cluster.kubectl("create", "configmap", name, f"--from-literal=value={name}").check()
        self.possible = {names | {name} for names in self.possible}

    def check(self, number, joins=False):
        self.test.await_api()
        maps = json.loads(self.cluster.kubectl("get", "configmaps", "-o", "json").check().out)["items"]
        names = frozenset(each["data"]["value"] for each in maps if "value" in each.get("data", {}))
        self.test.assertIn(names, self.possible)
        self.test.assert_readable(*names, gone={f"data{each}" for each in range(number)} - names)
        self.possible = {names}
        for node in self.operations.nodes:
            self.test.assertIsNone(result(node, "history")["unfinished"])
            self.await_healthy(node)
        self.test.tenants.await_ready()
        self.test.tenants.assert_data_is_mounted()
        self.test.assert_watchers_work()
        self.test.assert_token_works()
        self.cluster.kubectl("logs", "-n", "kube-system", f"etcd-{self.cluster.control.name}", "--tail=1").check()
        self.check_join(joins or number % JOIN_EVERY == 0)
        self.write_data(number)

    def await_healthy(self, node):
        """The truth is what kubectl and DNS show; doctor has to agree."""
        try:
            self.cluster.wait_settled(60)
            wait("doctor to find nothing wrong", 40, lambda: kcluster(node, "doctor").ok, 1)
        except LabError:
            say(kcluster(node, "doctor").out + self.cluster.kubectl("get", "pods,nodes", "-A").out)
            say(self.cluster.kubectl("logs", "-n", "kube-system", "-l", "k8s-app", "--prefix", "--tail=5").out)
            raise

    def check_join(self, really):
        """A dry run verifies the token, the CA and the stored configuration; every tenth join is real."""
        worker, words = self.test.worker, self.cluster.join_words()
        if not really or self.operations.rotation():
            kcluster(worker, *words, "--dry-run").check()
            return
        kcluster(worker, *words).check()
        self.cluster.wait_ready()
        kcluster(self.cluster.control, "node", "remove", worker.name).check()
        kcluster(worker, "reset", "--force", "--clean-network").check()


class Living(Sequences):
    several = False

    def run_life(self, steps, outcomes=None):
        """On a new cluster. Returns the steps that ran and the failure, if there was one."""
        cls = type(self)
        name = f"livelife{os.getpid() % 100000}"
        if self.several:
            cls.three_control_planes(name, PREVIOUS)
            take_etcd_step(*cls.nodes)
        else:
            cls.one_control_plane(name, PREVIOUS)
        cls.control_planes = cls.nodes if self.several else [cls.control]
        for node in cls.control_planes:
            node.groups.set_cpu_weight(CPU_WEIGHT)
        cls.worker = booted(cls.cluster.lab, "cka-worker1", PREVIOUS)
        cls.cluster.equip(cls.worker)
        for node in (*cls.control_planes, cls.worker):
            bring_images(node, CURRENT)
            install_haproxy(node)
        cls.cluster.kubectl("taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-").check()
        cls.tenants = Tenants(cls.cluster, cls.control_planes, cls.control_planes, start=1)
        Tenants.bring_images([cls.worker], [cls.worker])
        life = Life(self)
        try:
            life.live(steps)
            assert_outcomes(life.outcomes, outcomes)
        except FAILURES as failure:
            say(post_mortem(cls.control))
            return life.done, failure
        finally:
            say(f"life: {len(life.done)} steps, {' '.join(life.outcomes)}")
            cls.cluster.lab.down()
        return life.done, None

    def assert_lives(self, steps, origin, attempts=0, outcomes=None):
        done, failure = self.run_life(steps, outcomes)
        if failure:
            done = shortest(done, lambda some: self.run_life(some)[1], attempts)
            raise AssertionError(f'{origin} fails; to repeat it: KCLUSTER_LIFE="{as_text(done)}"') from failure

    def assert_sequence(self, steps, outcomes):
        """A killed step has a second outcome, after that of the next step."""
        self.assert_lives(parse(steps), "the fixed sequence", outcomes=outcomes.split())

    def assert_long_lives(self, seeds):
        words = CHOSEN.split() or seeds
        if not words[0].isdigit():
            self.assert_lives(parse(CHOSEN), "the chosen sequence")
            return
        for seed in words:
            self.assert_lives(draw(int(seed), STEPS), f"seed {seed}", SHORTENING_ATTEMPTS)


class ShortLife(Living):
    def test_commands_meet_others_that_were_killed(self):
        steps = "upgrade@8 encryption:enable encryption:enable restore:oldest@6 reconfigure:san rollback"
        self.assert_sequence(steps, "killed refused continued succeeded killed succeeded continued succeeded")


class RestoresAndUndos(Living):
    def test_watchers_notice_each_of_them(self):
        steps = "restore:oldest backup restore:newest restore:oldest undo"
        self.assert_sequence(steps, "succeeded succeeded succeeded succeeded succeeded")


class RestoresAcrossCaRotations(Living):
    def test_addons_and_tokens_follow_the_current_keys(self):
        self.assert_sequence("restore:oldest rotate:all undo restore:oldest", "succeeded succeeded succeeded succeeded")


class LifeOnAnyNetwork(Living):
    def test_the_tunnel_and_the_balancer_meet_a_rollback_a_rotation_and_an_older_backup(self):
        steps = "network:vxlan balancer@4 upgrade rollback rotate:cluster restore:oldest"
        self.assert_sequence(steps, "succeeded killed succeeded continued succeeded succeeded succeeded")


class UndoAfterRollback(Living):
    def test_data_of_the_newer_etcd_are_not_put_back(self):
        self.assert_sequence("restore:oldest@10 upgrade rollback undo", "killed succeeded continued succeeded refused")


@long
@an_hour_for_each_attempt
class LongLife(Living):
    def test_on_one_control_plane(self):
        self.assert_long_lives(["1"])


@long
@an_hour_for_each_attempt
class LongLifeOfThree(Living):
    several = True

    def test_on_three_control_planes(self):
        self.assert_long_lives(["2"])

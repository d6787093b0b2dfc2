"""The laws of laws.py, for each command of cases.py: undisturbed, as a dry run, and with a fault at each call."""

import os
import random
import unittest
from contextlib import contextmanager
from itertools import product, starmap

from cli.help_pages import commands, flags_in
from extent import ALL, slow
from fleet.cases import CASES
from fleet.laws import UNPLANNED, broken_laws, changing_calls, leftovers
from fleet.simulation import APPLY, SimulationError, kill_driver, lose_machine

SEED = int(os.environ.get("KCLUSTER_SEED", "1"))
FAULTS_EACH, PAIRS = (None, 40) if ALL else (1, 3)
# They leave the members and the version alone, so any of them can follow any other.
PAIRED = ("reconfigure", "reboot", "renew", "rotate", "encrypt", "back_up", "restore", "upgrade", "grow")


@contextmanager
def naming(scenario):
    try:
        yield
    except (AssertionError, SimulationError) as failure:
        raise AssertionError(f"KCLUSTER_SEED={SEED}, {scenario}: {failure}") from failure


class Laws(unittest.TestCase):
    def assert_lawful(self, run, case):
        self.assertEqual(broken_laws(run, case.stops_etcd), [], run.out)

    def assert_done(self, fleet, case, before):
        now = case.observe(fleet)
        if case.goal is None:
            self.assertEqual([name for name in before if now[name] == before[name]], [])
        else:
            self.assertEqual(now, case.goal)
        self.assertEqual(leftovers(fleet), [])

    def run_to_the_end(self, fleet, case):
        run = fleet.run(*case.words)
        self.assertTrue(run.exit == 0 or case.nothing_left in run.error, f"{run.error}\n{run.remedy}\n{run.out}")
        self.assert_lawful(run, case)
        return run

    @contextmanager
    def prepared(self, case):
        with case.start().scenario() as fleet:
            case.prepare(fleet)
            yield fleet, case.observe(fleet) if case.goal is None else None


class EachCommand:
    """The tests of one case."""

    honest = None

    @classmethod
    def honest_run(cls, fleet):
        """Undisturbed, on the prepared fleet, which stays as it is. It has the same calls each time."""
        if cls.honest is None:
            with fleet.scenario():
                cls.honest = fleet.run(*cls.case.words, lies={"records": True})
        return cls.honest

    def test_a_dry_run_changes_nothing_and_shows_what_the_run_then_does(self):
        with self.prepared(self.case) as (fleet, before):
            untouched = fleet.changes()
            dry = fleet.run(*self.case.words, "--dry-run").check()
            self.assertEqual((fleet.changes(), dry.actions()), (untouched, []))
            self.assertEqual([call for call in changing_calls(dry) if call[1].startswith(("api", "step"))], [])
            run = self.run_to_the_end(fleet, self.case)
            self.assertEqual(run.exit, 0)
            self.assert_done(fleet, self.case, before)
            if [each for each in run.actions() if not each.endswith(UNPLANNED)]:
                self.assertEqual(plan_rows(run.out)[: len(plan_rows(dry.out))], plan_rows(dry.out))
                self.assertNotEqual(plan_rows(dry.out), [])

    def test_after_a_fault_at_any_call_a_second_run_finishes(self):
        with self.prepared(self.case) as (fleet, before):
            calls = sorted(changing_calls(self.honest_run(fleet)))
            if ALL:  # these machines get the same calls as c2, n2 and w1
                calls = [call for call in calls if call[0] not in ("c3", "n3", "w2")]
            faults = [*map(kill_driver, calls), *(lose_machine(call, call[0]) for call in calls)]
            self.assertNotEqual(faults, [])
            for fault in drawn(faults, FAULTS_EACH):
                with naming(fault), fleet.scenario():
                    first = fleet.run(*self.case.words, fault=fault)
                    self.assertTrue(first.struck, f"{first.error}\n{first.calls}")
                    self.assert_lawful(first, self.case)
                    fleet.power(fault["call"][0], "on")
                    await_stopped_member(fleet, fault["call"])
                    self.run_to_the_end(fleet, self.case)
                    self.assert_done(fleet, self.case, before)

    def possible_lies(self, fleet):
        """Each changing call, with the response that it gets when it works."""
        honest = self.honest_run(fleet)
        calls = changing_calls(honest)
        return sorted((each for each in honest.responses if each["call"] in calls), key=lambda each: each["call"])

    def assert_not_taken_for_done(self, fleet, before, lie):
        with naming(lie["call"]), fleet.scenario():
            run = fleet.run(*self.case.words, lies=lie)
            self.assertTrue(run.struck, f"{run.error}\n{run.calls}")
            self.assert_lawful(run, self.case)
            if run.exit == 0:  # another call may have made up for it
                self.assertTrue(not lie["call"][1].startswith("step ") or is_made_up_for(lie["call"], run), run.out)
            else:
                self.run_to_the_end(fleet, self.case)
            self.assert_done(fleet, self.case, before)

    def test_a_call_that_reports_success_and_does_nothing_is_never_taken_for_done(self):
        with self.prepared(self.case) as (fleet, before):
            lies = one_of_each_kind(self.possible_lies(fleet))
            steps, programs = ([lie for lie in lies if lie["call"][1].startswith(kind)] for kind in ("step ", "run "))
            self.assertNotEqual(lies, [])
            for lie in lies if ALL else drawn(steps or programs, 1):
                self.assert_not_taken_for_done(fleet, before, lie)

    def test_with_a_worker_off_it_refuses_or_does_the_rest_and_one_apply_catches_up(self):
        for name in drawn(["w1", "w2"], None if ALL else 1):
            with naming(name), self.prepared(self.case) as (fleet, before):
                fleet.power(name, "off")
                run = fleet.run(*self.case.words)
                self.assert_lawful(run, self.case)
                fleet.power(name, "on")
                if not run.actions() or self.case.returning_worker_needs_it_again:
                    self.assertIn(name, run.error)
                    self.run_to_the_end(fleet, self.case)
                    self.assert_done(fleet, self.case, before)
                    continue
                self.assertEqual([each for each in run.events("failed") if not each.startswith(name)], [], run.error)
                # A worker that was pruned meanwhile registers again.
                self.assert_lawful(fleet.run(*APPLY, "--prune").check(), self.case)
                self.assertIn("no changes", fleet.run(*APPLY).check().out)
                self.assert_done(fleet, self.case, before)


def await_stopped_member(fleet, call):
    """After this call alone, etcd stays stopped until the recovery timer starts it. Until then, a reboot of another
    control plane is rightly refused."""
    if call[1] == "prepare-reboot":
        fleet.await_recovery_timer()


def drawn(choices, most):
    return random.Random(SEED).sample(choices, min(most or len(choices), len(choices)))


def one_of_each_kind(lies):
    """A kind is what was called, on a control plane or on a worker. The seed picks the machine and the occasion."""
    kinds = {}
    for lie in lies:
        machine, title, _ = lie["call"]
        kinds.setdefault((machine.startswith("w"), title), []).append(lie)
    draw = random.Random(SEED)
    return [draw.choice(same) for same in kinds.values()]


def is_made_up_for(call, run):
    """Any other step must have been repeated."""
    machine, title, number = call
    harmless = (
        "step download ",  # it only saves time
        "step install containerd",  # the simulated machines have it set up already
        "step replace the CAs",  # a follower gets another turn in the next plan
    )
    return title.startswith(harmless) or [machine, title, number + 1] in run.calls


def plan_rows(text):
    return [line for line in text.splitlines() if "  " in line and line.split()[0][-1].isdigit()]


def class_for(name, case):
    """The gate runs the commands that take longest only undisturbed."""
    with_faults = [each for each in vars(EachCommand) if each.startswith("test_") and "dry_run" not in each]
    is_slow = name in ("upgrade", "rollback", "rotate", "rebuild", "undo")
    marked = {each: slow(copy_of(getattr(EachCommand, each))) for each in with_faults if is_slow}
    return type(name.title().replace("_", ""), (EachCommand, Laws), {"case": case, **marked})


def copy_of(test):
    """A mark on the test itself would count for every command."""

    def run(self):
        test(self)

    return run


globals().update({made.__name__: made for made in starmap(class_for, CASES.items())})


@slow
class Pairs(Laws):
    def test_another_command_between_a_kill_and_the_second_run_is_refused_or_does_no_harm(self):
        draw = random.Random(SEED)
        pairs = [(first, second) for first, second in product(PAIRED, PAIRED[:-2]) if first != second]
        for names in draw.choices(pairs, k=PAIRS):
            first, second = (CASES[name] for name in names)
            with self.prepared(first) as (fleet, before):
                with fleet.scenario():
                    call = draw.choice(sorted(changing_calls(fleet.run(*first.words))))
                second.prepare(fleet)
                with naming((names, call)):
                    self.assert_lawful(fleet.run(*first.words, fault=kill_driver(call)), first)
                    between = fleet.run(*second.words)
                    self.assert_lawful(between, second)
                    await_stopped_member(fleet, call)
                    self.run_to_the_end(fleet, first)
                    if between.exit != 0:
                        self.run_to_the_end(fleet, second)
                    if names[1] != "restore":  # that may have undone the first
                        self.assert_done(fleet, first, before)
                    self.assertEqual(leftovers(fleet), [])


class Uploads(Laws):
    def test_a_backup_that_arrives_incomplete_is_not_kept_for_the_second_run(self):
        case = CASES["rebuild"]
        with self.prepared(case) as (fleet, before):
            run = fleet.run(*case.words, lies={"call": ["n1", "write", 1], "response": {"result": None}})
            self.assertRegex(run.error, "n1: a part of .*/backup did not arrive")
            self.run_to_the_end(fleet, case)
            self.assert_done(fleet, case, before)


class EveryCommand(unittest.TestCase):
    def test_each_that_changes_machines_from_a_file_has_a_case_and_a_dry_run(self):
        flags = {tuple(words): flags_in(text) for words, text in commands([]) if "phase" not in words}
        changing = {words for words, own in flags.items() if "--allow-downgrade" in own}
        self.assertGreater(len(changing), 10)
        self.assertEqual([words for words in changing if "--dry-run" not in flags[words]], [])
        covered = {case.words[:length] for case in CASES.values() for length in (1, 2)}
        self.assertEqual({words[:2] for words in changing} - covered, set())

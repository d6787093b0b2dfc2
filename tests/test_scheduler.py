"""The scheduler with the real pytest: what starts, in which order, and what a hang or a failed build counts as."""

import tempfile
import unittest
from pathlib import Path
from unittest import mock

import scheduler
import suites
from results import Counts
from scheduler import Scheduler, has_room

ENDLESS = """import pathlib, time, unittest
class Endless(unittest.TestCase):
    @classmethod
    def setUpClass(cls): cls.addClassCleanup(pathlib.Path(__file__).with_name("cleaned").touch)
    def test_1_good(self): pass
    def test_2_endless(self):
        pathlib.Path(__file__).with_name("started").touch()
        time.sleep(600)
"""


class Scheduling(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def suite(self, text="def test_it(): pass", lane="lane", **more):
        sample = Path(tempfile.mkdtemp(dir=self.directory), "sample_test.py")
        sample.write_text(text)
        return suites.Suite(lane, suites.pytest(str(sample)), **more)

    def counts(self, jobs, **more):
        running = Scheduler(jobs, self.directory, **more)
        running.run()
        return {name: results.counts() for name, results in running.results.items()}

    def test_a_job_that_hangs_fails_and_cleans_up_and_the_next_one_runs(self):
        quiet = property(lambda job: 1e6 if job.name == "first" and any(self.directory.glob("*/started")) else 0)
        with mock.patch.object(scheduler.Job, "quiet_seconds", quiet):
            counts = self.counts({"first": self.suite(ENDLESS), "second": self.suite()})
        self.assertEqual((counts["first"].failed, counts["second"]), (1, Counts(1, 0, 0)))
        self.assertTrue(any(self.directory.glob("*/cleaned")))

    def test_a_job_for_which_no_time_is_left_is_not_built_and_has_no_result(self):
        jobs = {"long": self.suite(builds=("none",)), "short": self.suite()}
        self.assertEqual(self.counts(jobs, may_start=lambda name: name == "short"), {"short": Counts(1, 0, 0)})
        self.assertEqual([path.name for path in self.directory.glob("*.log")], ["short.log"])

    def test_a_failed_build_fails_its_job_whatever_an_earlier_run_has_left(self):
        self.counts({"job": self.suite()})
        self.assertEqual(self.counts({"job": self.suite(builds=("none",))}), {"job": Counts(0, 1, 0)})

    def test_no_other_test_starts_after_a_failure_in_the_first_lane(self):
        jobs = {"other": self.suite(), "lint": self.suite("def test_it(): assert 0", suites.FIRST)}
        self.assertEqual(self.counts(jobs), {"lint": Counts(0, 1, 0)})

    def test_three_labs_run_at_once_and_only_one_of_them_is_large(self):
        self.assertTrue(has_room("TwoSubnets", ["Init", "Join"]))
        self.assertFalse(has_room("Laws", ["Init", "Join", "Reset"]))
        self.assertFalse(has_room("TwoSubnets", ["Recovery"]))
        self.assertTrue(has_room("ApplyTogether", []))
        self.assertFalse(has_room("ApplyTogether", ["Init"]) or has_room("Init", ["ApplyTogether"]))

    def test_two_parts_of_one_class_do_not_run_at_once(self):
        self.assertFalse(has_room("ByHand::Tokens", ["tests/live/by_hand_test.py::ByHand::test_the_last_member_stays"]))

"""The helpers on which live tests rest, each fed a total failure."""

import json
import unittest
from unittest import mock

from kclab.cluster import Cluster
from kclab.shell import LabError, Result, Unreadable, wait
from life_steps import assert_outcomes
from live.ssh_site import flush_neighbours
from live.tenants import Tenants
from live.traffic import assert_no_failure

TIMEOUT = "12:00:00.0 read udp 10.0.0.1:20001->10.96.0.10:53: i/o timeout"
LEADER_CHANGE = "12:00:00.0 etcdserver: leader changed"
WRITES = "writes to the Service"
DEAD = Result(("kubectl",), 1, err="The connection to the server was refused")


def judge(name, failures, requests=3500):
    assert_no_failure({name: {"requests": requests, "failures": failures}}, name)


def listing(*items):
    return Result(("kubectl",), 0, json.dumps({"items": items}).encode())


def cluster_that_responds(*results):
    """The last result is repeated."""
    pending = list(results)
    return Cluster(None, mock.Mock(exec=lambda argv: pending.pop(0) if pending[1:] else pending[0]))


def tenants_of(cluster):
    tenants = Tenants.__new__(Tenants)
    tenants.cluster = cluster
    return tenants


class Traffic(unittest.TestCase):
    def test_a_few_unavoidable_failures_pass_and_one_more_does_not(self):
        for name, failure, allowed in (("DNS", TIMEOUT, 2), (WRITES, LEADER_CHANGE, 3)):
            judge(name, [failure] * allowed)
            for count in (allowed + 1, 3500):
                with self.assertRaisesRegex(AssertionError, f"{count} of 3500 failed"):
                    judge(name, [failure] * count)

    def test_no_other_failure_passes(self):
        for name, failure in (("DNS", "connection refused"), ("application", TIMEOUT), ("watch", LEADER_CHANGE)):
            with self.assertRaisesRegex(AssertionError, "1 of 3500 failed"):
                judge(name, [failure])

    def test_a_client_without_successes_fails(self):
        for name, failures in (("watch", []), ("DNS", [TIMEOUT] * 2)):
            with self.assertRaisesRegex(AssertionError, "only 0 requests succeeded"):
                judge(name, failures, requests=len(failures))


class DeadApi(unittest.TestCase):
    def test_it_is_no_empty_list_and_no_ready_workload(self):
        cluster = cluster_that_responds(DEAD)
        for ask in (lambda: cluster.objects("pods"), cluster.well, tenants_of(cluster).unready):
            with self.assertRaisesRegex(Unreadable, "was refused"):
                ask()

    def test_a_wait_for_something_to_go_does_not_end_well_and_says_why(self):
        with self.assertRaisesRegex(LabError, "not after.*was refused"):
            wait("the pods to go", 0, lambda: not cluster_that_responds(DEAD).objects("pods"))

    def test_a_wait_outlasts_it(self):
        cluster = cluster_that_responds(DEAD, DEAD, listing("pod"))
        wait("a pod", 60, lambda: cluster.objects("pods") == ["pod"], 0)
        self.assertEqual(cluster.objects("pods"), ["pod"])

    def test_workloads_that_are_gone_are_not_ready(self):
        self.assertEqual(tenants_of(cluster_that_responds(listing())).unready(), ["db", "gate", "queue", "web"])


class Lives(unittest.TestCase):
    def test_a_fixed_sequence_has_exactly_its_outcomes(self):
        assert_outcomes(["killed", "refused", "continued"], ["killed", "refused", "continued"])
        with self.assertRaisesRegex(AssertionError, "the outcomes were"):
            assert_outcomes(["succeeded", "refused"], ["succeeded", "succeeded"])

    def test_a_drawn_life_may_not_consist_of_refusals(self):
        assert_outcomes(["succeeded", "refused"])
        with self.assertRaisesRegex(AssertionError, "most steps were refused"):
            assert_outcomes(["refused"] * 40)


class Neighbours(unittest.TestCase):
    def test_a_table_that_fills_again_is_the_only_accepted_failure_of_a_flush(self):
        flush_neighbours(lambda argv: Result(argv, 255, b"*** Flush not complete bailing out after 10 rounds\n"))
        with self.assertRaisesRegex(LabError, "not permitted"):
            flush_neighbours(lambda argv: Result(argv, 1, err="Failed to send flush request: Operation not permitted"))

"""Judges what the clients of scripts/kclab/parts/client.go have seen."""

import re
from dataclasses import dataclass

LEAST_SUCCESSES = 20  # two seconds' worth; with fewer, the client has hardly run


@dataclass(frozen=True)
class Allowance:
    """Up to `count` failures of one stream whose text matches."""

    pattern: str
    count: int
    reason: str


NOTHING = Allowance("", 0, "no request may fail")
LOST_WRITES = Allowance("etcdserver:|raft proposal", 3, "etcd can drop the write that meets a change of its leader")
LOST_QUERIES = Allowance("read udp .* timeout", 2, "nothing repeats a lost datagram")
USUAL = {"DNS": LOST_QUERIES, "writes to the endpoint": LOST_WRITES, "writes to the Service": LOST_WRITES}


def assert_stream(seen, name, allowance):
    requests, failures = seen[name]["requests"], seen[name]["failures"]
    other = [each for each in failures if not re.search(allowance.pattern, each)]
    if other or len(failures) > allowance.count:
        limit = f"at most {allowance.count} may ({allowance.reason})"
        raise AssertionError(f"{name}: {len(failures)} of {requests} failed; {limit}: {(other or failures)[:5]}")
    if requests - len(failures) < LEAST_SUCCESSES:
        raise AssertionError(f"{name}: only {requests - len(failures)} requests succeeded")


def assert_no_failure(seen, name, *more):
    """Apart from the few that no tool can prevent."""
    for each in (name, *more):
        assert_stream(seen, each, USUAL.get(each, NOTHING))

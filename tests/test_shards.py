"""No test stays unrun."""

import os
import re
import subprocess
import sys
import unittest

import shards
import suites
from kclab.settings import REPOSITORY


class Shards(unittest.TestCase):
    sharded = [name for _, names in shards.shards().values() for name in names]

    def test_every_class_that_pytest_finds_is_in_the_core_in_one_shard_or_on_request(self):
        collect = [sys.executable, "-m", "pytest", "--collect-only", "--quiet", "tests/live"]
        found = set(re.findall(r"(?m)^\S+?\.py::\w+", subprocess.check_output(collect, cwd=REPOSITORY, text=True)))
        placed = [name for name in (*shards.CORE, *self.sharded, *shards.ON_REQUEST) if name not in suites.SUITES]
        self.assertCountEqual(map(shards.pytest_name, placed), found)

    def test_large_clusters_all_go_to_one_worker_and_the_others_to_the_rest(self):
        classes = map(shards.pytest_name, {*shards.LARGE, *shards.CORE})
        run = [word for word in suites.live(classes).command if suites.JUNIT not in word]
        skipping = {**os.environ, "KCLUSTER_SKIP": "only the scheduling is tested"}
        output = subprocess.check_output(run, cwd=REPOSITORY, env=skipping, text=True)
        workers = {name: worker for worker, name in re.findall(r"\[(gw\d)\].* SKIPPED (\S+?::\w+)", output)}
        self.assertEqual(len({workers[shards.pytest_name(name)] for name in shards.LARGE}), 1)
        self.assertEqual(len(set(workers.values())), shards.WORKERS)

    def test_past_its_deadline_ci_names_the_shards_classes_that_it_leaves_out(self):
        late = {**os.environ, "KCLUSTER_SHARD_DEADLINE": "0"}
        token = "tests/live/token_test.py::Token"
        run = [sys.executable, "-m", "pytest", "-rs", token]
        output = subprocess.check_output(run, cwd=REPOSITORY, env=late, text=True)
        self.assertIn(f"no time was left; run scripts/test {token}", output)
        self.assertNotIn("passed", output)

    def test_no_other_live_test_is_marked_long(self):
        texts = "".join(path.read_text() for path in (REPOSITORY / "tests/live").glob("*.py"))
        marked = re.findall(r"@long\s+(?:@\S+\s+)*(?:class|def) (\w+)", texts)
        self.assertCountEqual(marked, [name.rpartition(".")[2] for name in shards.ON_REQUEST])

    def test_every_suite_has_its_turn(self):
        others = suites.SUITES.keys() - {*suites.WITHOUT_NODES, *self.sharded}
        self.assertEqual(others, {"live", "journey", "machine", "hosts"})

    def test_they_are_balanced_by_duration(self):
        minutes = {("a",): 2, ("b", "c"): 9, ("d",): 4, ("e",): 3}
        self.assertEqual(shards.balance(minutes, 2), [(9, ["b", "c"]), (9, ["d", "e", "a"])])

    def test_commits_of_one_day_get_the_same_and_those_of_eight_days_get_all(self):
        self.assertEqual(shards.of_time(20000 * 86400), shards.of_time(20001 * 86400 - 1))
        self.assertCountEqual([shards.of_time(day * 86400) for day in range(20003, 20011)], shards.shards())

    def test_live_classes_share_the_workers(self):
        chosen = suites.select_all(["cli", *shards.CORE, "compare-all"])
        self.assertEqual([name for name, _ in chosen], ["live", "cli", "compare-all"])

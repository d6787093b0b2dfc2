"""No test stays unrun, and the gate needs nothing that takes long to compile."""

import re
import subprocess
import sys
import unittest

import live_classes
import suites
from kclab.parts import chosen, groups
from kclab.parts.versions import ENDED, PREBUILT
from kclab.settings import REPOSITORY
from kclab.shell import LabError


class Jobs(unittest.TestCase):
    def test_every_class_that_pytest_finds_is_one_job_of_all_or_on_request(self):
        collect = [sys.executable, "-m", "pytest", "--collect-only", "--quiet", "tests/live"]
        found = set(re.findall(r"(?m)^\S+?\.py::\w+", subprocess.check_output(collect, cwd=REPOSITORY, text=True)))
        names = [name for name in (*suites.everything(), *live_classes.ON_REQUEST) if name not in suites.SUITES]
        self.assertCountEqual([suites.select(name)[name].command[-1] for name in names], found)

    def test_no_other_live_test_is_marked_long(self):
        texts = "".join(path.read_text() for path in (REPOSITORY / "tests/live").glob("*.py"))
        self.assertCountEqual(re.findall(r"@long\s+(?:@\S+\s+)*(?:class|def) (\w+)", texts), live_classes.ON_REQUEST)

    def test_every_suite_is_part_of_all_but_for_smaller_ones_and_those_on_request(self):
        smaller = {"fleet-once", "fleet-gate", "fleet", "faults", "compare", "packages"}
        on_request = {"machine", "hosts", "conformance", "network-policies"}
        self.assertEqual(suites.SUITES.keys() - suites.everything(), smaller | on_request)

    def test_the_tables_name_only_jobs_that_exist(self):
        tables = (live_classes.LARGE, live_classes.ALONE, live_classes.OPTIMIZED, live_classes.NEWEST_ONLY)
        tables += (live_classes.ACROSS_A_MINOR,)
        named = {name for table in (*tables, *live_classes.PARTS.values()) for name in table}
        self.assertEqual(named - live_classes.files().keys(), set())

    def test_the_gate_has_the_quick_tests(self):
        self.assertEqual(set(suites.QUICK) - set(suites.GATE), {"fleet-once"})  # which is part of fleet-gate

    def test_the_table_of_features_has_every_page_of_the_manual_and_exactly_the_gates_classes(self):
        page = (REPOSITORY / "docs/testing.md").read_text()
        table = page.partition("## Which class shows")[2].partition("\n## ")[0]
        rows = re.findall(r"(?m)^\| (.*) \| (.*) \| (.*) \|$", table)[1:]
        in_gate, others = (
            {name for row in rows for name in re.findall(r"\b[A-Z]\w+\b(?!…)", row[at])} for at in (1, 2)
        )
        self.assertEqual(in_gate, set(suites.GATE) - suites.SUITES.keys())
        self.assertEqual(others - (live_classes.files().keys() - in_gate), set())
        pages = {str(path.relative_to(REPOSITORY / "docs")) for path in REPOSITORY.glob("docs/**/*.md")}
        without_row = {name for name in pages if f"]({name})" not in table and not name.startswith("reference/")}
        no_features = {"README.md", "architecture.md", "lab.md", "performance.md", "support.md", "testing.md"}
        self.assertEqual(without_row, no_features)

    def test_the_gate_has_the_classes_that_run_every_command(self):
        self.assertLessEqual({"Laws", "LawsFromAFile", "Harmless"}, set(suites.GATE))

    def test_on_empty_caches_the_gate_has_one_build_and_compiles_no_kubernetes(self):
        jobs = [suites.select(name, chosen.PREBUILT)[name] for name in suites.GATE]
        self.assertEqual({build.partition(":")[0] for job in jobs for build in job.builds}, {"fast"})
        parts = {part.name for job in jobs for part in groups.wanted(job.parts)}
        large = {name for name in parts if re.match("kube(?!-router)|e2e|client|kcluster", name)}
        self.assertEqual(large, {f"kubernetes-{version}" for version in (ENDED[-1], *PREBUILT)})


class Selecting(unittest.TestCase):
    def test_one_test_gets_what_its_suite_needs(self):
        test = "tests/compare/keys_test.py::Keys"
        suite = suites.select(test)[test]
        self.assertEqual((suite.command[-1], suite.builds, suite.parts), (test, suites.PROGRAM, ("compare",)))
        (unit,) = suites.select("tests/unit/kube/client_test.cpp").values()
        self.assertEqual(unit.builds, ("fast:unit_kube",))

    def test_a_file_that_is_a_suite_gets_its_own_parts_and_not_those_of_its_directory(self):
        (suite,) = suites.select("tests/conformance/network_policies_test.py").values()
        self.assertEqual(suite.parts, suites.SUITES["network-policies"].parts)

    def test_a_live_file_stands_for_its_classes_and_one_test_does_not_count_as_its_class(self):
        self.assertEqual(list(suites.select("tests/live/laws_test.py")), ["Laws", "LawsFromAFile"])
        self.assertEqual(list(suites.select("tests/live/laws_test.py::Laws")), ["Laws"])
        test = "tests/live/laws_test.py::Laws::test_after_every_command"
        self.assertEqual(list(suites.select(test)), [test])

    def test_words_select_tests_and_groups_of_a_shared_cluster_in_the_order_of_their_source(self):
        (suite,) = suites.select("ByHand::Removal,adopted").values()
        listed = subprocess.check_output([*suite.command[:3], "--collect-only", "-q", *suite.command[-3:]], text=True)
        first, second, *_, last = re.findall(r"::test_(\w+)", listed)
        self.assertRegex(f"{first} {second} {last}", r"\Aan_edit_is_adopted\S+ drained_removed\S+ a_dry_run_leaves")

    def test_a_class_that_needs_another_kubernetes_gets_it(self):
        for name, kubernetes in (
            ("ByHand", chosen.PREBUILT),
            ("HighAvailability", chosen.PREBUILT_STEP),
            ("Upgrade", chosen.NEWEST),
        ):
            self.assertEqual(suites.select(name, chosen.PREBUILT)[name].variables[chosen.VARIABLE], kubernetes)

    def test_an_unknown_name_is_refused(self):
        for word in ("tests/unit/missing_test.cpp", "tests/live/laws_test.py::Missing", "Missing", ""):
            with self.assertRaisesRegex(LabError, "no suite"):
                suites.select(word)

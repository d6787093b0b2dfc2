"""The JUnit files that pytest, CTest and Catch2 write, read as one."""

import xml.etree.ElementTree as xml
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

_NOT_RUN = "not run"  # the type of a failure that was a skip


@dataclass(frozen=True)
class Counts:
    passed: int
    failed: int
    skipped: int

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"


def _fault(case: xml.Element) -> xml.Element | None:
    return next((child for child in case if child.tag in ("failure", "error")), None)


class Results:
    """The test cases of one suite, or of several."""

    def __init__(self, *suites: xml.Element) -> None:
        self._suites = suites
        self._cases = [case for suite in suites for case in suite.iter("testcase")]

    @staticmethod
    def of_run(name: str, junit: Path, code: int, output: str) -> "Results":
        """A runner that died, ran nothing, or failed without blaming a test counts as a failed test."""
        suite = xml.Element("testsuite", name=name)
        try:
            suite.extend(xml.parse(junit).iter("testcase"))
        except (OSError, xml.ParseError) as error:
            output += f"\n{error}"
        if not len(suite) or (code and not Results(suite).counts().failed):
            case = xml.SubElement(suite, "testcase", classname=name, name="the suite as a whole")
            printable = "".join(each for each in output if each.isprintable() or each == "\n")
            xml.SubElement(case, "failure", message=f"exit code {code}").text = printable
        return Results(suite)

    def __add__(self, other: "Results") -> "Results":
        return Results(*self._suites, *other._suites)

    def counts(self) -> Counts:
        failed = sum(_fault(case) is not None for case in self._cases)
        skipped = self.skip_reasons().total()
        return Counts(len(self._cases) - failed - skipped, failed, skipped)

    def failures(self) -> list[str]:
        """For each failed test its name, the end of what it printed, and the failure. The tests that could not run
        come first, with one line for each reason, so that they do not bury the failure that has stopped them."""
        told = []
        not_run: Counter[str] = Counter()
        for case in self._cases:
            if (fault := _fault(case)) is None:
                continue
            if fault.get("type") == _NOT_RUN:
                not_run[f"of {case.get('classname')} could not run: {fault.get('message')}"] += 1
                continue
            printed = case.findtext("system-out", "")[-3000:] + (fault.text or fault.get("message", ""))[-4000:]
            told.append(f"-- FAILED {case.get('classname')}: {case.get('name')}\n{printed}")
        return [f"-- FAILED {count} {why}" for why, count in not_run.items()] + told

    def skip_reasons(self) -> Counter[str]:
        skips = (case.find("skipped") for case in self._cases if _fault(case) is None)
        return Counter(skip.get("message", "") for skip in skips if skip is not None)

    def fail_skipped(self, unless: str) -> None:
        """Turns skipped tests into failed ones, except those whose reason begins with `unless`."""
        for case in self._cases:
            skip = case.find("skipped")
            if skip is not None and not skip.get("message", "").startswith(unless):
                skip.tag, skip.text = "failure", f"it could not run: {skip.get('message')}"
                skip.set("type", _NOT_RUN)

    def is_pass(self, may_skip: str) -> bool:
        """A test has passed, none has failed, and each reason for a skip begins with `may_skip`."""
        counts = self.counts()
        return bool(counts.passed) and not counts.failed and all(r.startswith(may_skip) for r in self.skip_reasons())

    def write(self, junit: Path) -> None:
        root = xml.Element("testsuites")
        for suite in self._suites:
            counts = Results(suite).counts()
            suite.attrib |= {"tests": str(len(suite)), "failures": str(counts.failed), "skipped": str(counts.skipped)}
            root.append(suite)
        junit.parent.mkdir(parents=True, exist_ok=True)
        xml.ElementTree(root).write(junit, encoding="utf-8", xml_declaration=True)

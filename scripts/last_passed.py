"""tests/last-passed.tsv: how long each job of `scripts/test --all` took, and the commit at which it last passed."""

import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from kclab.settings import REPOSITORY
from kclab.shell import LabError

FILE = Path("tests/last-passed.tsv")
_CODE = ("--", ".", f":!{FILE}")  # a commit that only updates the record makes no result stale


@dataclass(frozen=True)
class Pass:
    seconds: int
    commit: str


NEVER = Pass(400, "-")  # the duration is a guess


def _git(root: Path, *words: str) -> str:
    """Empty if it fails, as in a source archive."""
    return subprocess.run(["git", *words], cwd=root, capture_output=True, text=True).stdout.strip()


def read(root: Path = REPOSITORY) -> dict[str, Pass]:
    rows = (line.split("\t") for line in (root / FILE).read_text().splitlines()[1:])
    return {name: Pass(int(seconds), commit) for name, seconds, commit in rows}


def note(name: str, passed: Pass, root: Path = REPOSITORY) -> None:
    rows = sorted((read(root) | {name: passed}).items())
    draft = root / FILE.with_name(f".{FILE.name}")
    draft.write_text("job\tseconds\tcommit\n" + "".join(f"{job}\t{row.seconds}\t{row.commit}\n" for job, row in rows))
    draft.replace(root / FILE)


def code_commit(revision: str = "HEAD", root: Path = REPOSITORY) -> str:
    """The last commit up to that one which changed more than the record; empty if there is none."""
    return _git(root, "log", "-1", "--abbrev=7", "--format=%h", "--end-of-options", revision, *_CODE)


def tested_commit(root: Path = REPOSITORY) -> str:
    """The commit that the files are those of; empty if they have uncommitted changes."""
    return "" if _git(root, "status", "--porcelain", *_CODE) else code_commit(root=root)


def ages(names: Iterable[str], revision: str = "HEAD", root: Path = REPOSITORY) -> dict[str, float]:
    """For each job, how many commits up to that one came after its last pass. Infinite if it has never passed."""
    if (root / ".git").exists() and not code_commit(revision, root):
        raise LabError(f'there is no commit "{revision}"', "git log --oneline")
    record = read(root)
    commits = {name: record.get(name, NEVER).commit for name in names}
    counts = {
        commit: _git(root, "rev-list", "--count", f"{commit}..{revision}", *_CODE)
        for commit in set(commits.values()) - {NEVER.commit}
    }
    return {name: float(counts.get(commit) or "inf") for name, commit in commits.items()}

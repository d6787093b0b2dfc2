"""What --help says of each command."""

import re
import subprocess
import tempfile
from functools import cache
from pathlib import Path

from cli.root import KCLUSTER

OTHER_SECTIONS = ("Usage", "Examples", "Arguments", "Flags", "Inherited flags", "Phases")


@cache
def help_of(*words):
    return subprocess.run([KCLUSTER, *words, "--help"], capture_output=True, text=True, check=True).stdout


def sections(text):
    return dict(re.findall(r"(?m)^(\S.*):\n((?: .*\n|\n)*)", text))


def flags_in(text):
    """The command's own, long and short."""
    rows = re.findall(r"(?m)^  (?:(-\w)\b(?:, (--[\w-]+))?|    (--[\w-]+))", sections(text)["Flags"])
    return [name for names in rows for name in names if name]


def listed_in(text):
    lists = "".join(rows for title, rows in sections(text).items() if title not in OTHER_SECTIONS)
    return re.findall(r"(?m)^  (\S+)", lists)


def top_commands():
    """Also those that --help hides: each has a man page."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([KCLUSTER, "man", "--output-dir", folder], check=True)
        return sorted(page.stem.removeprefix("kcluster-") for page in Path(folder).glob("kcluster-*"))


def commands(words):
    """That command and all below it, each with its help."""
    yield words, help_of(*words)
    for name in listed_in(help_of(*words)) if words else top_commands():
        yield from commands([*words, name])

"""Holds what commands really say with `-o json` against docs/schemas.

The distribution's jsonschema does it, by the distribution's python.
"""

from __future__ import annotations

import atexit
import functools
import json
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path
from threading import RLock

SCHEMAS = Path(__file__).resolve().parent.parent / "docs" / "schemas" / "v1"
VALIDATOR = ["/usr/bin/python3", "-Wignore", str(Path(__file__).with_name("validator.py"))]
ASKED = ("-ojson", "-o=json", "--output=json")
_TURN = RLock()


@functools.cache
def _validator() -> subprocess.Popen | None:
    process = subprocess.Popen(VALIDATOR, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    atexit.register(process.communicate)
    if process.stdout.readline():
        return process
    print("warning: python3-jsonschema is missing: no output is held against docs/schemas", flush=True)
    return None


def can_check() -> bool:
    """Whether jsonschema is installed; scripts/setup-build --tests does it."""
    with _TURN:
        return _validator() is not None


def _faults(schema: Path, document: object) -> list[str]:
    with _TURN:
        print(json.dumps([str(schema), document]), file=_validator().stdin, flush=True)
        return json.loads(_validator().stdout.readline())


def asks_for_json(words: Sequence[str]) -> bool:
    pairs = zip(words, words[1:])
    return any(word in ASKED for word in words) or any(pair in (("-o", "json"), ("--output", "json")) for pair in pairs)


def schema_of(words: Sequence[str]) -> Path | None:
    """Of the longest command that the words begin with: `init phase certs all` says what init says."""
    for end in range(len(words), 0, -1):
        path = SCHEMAS / f"{'-'.join(words[:end])}.json"
        if path.is_file():
            return path
    return None


def documents(text: str) -> Iterator[object]:
    """`token list` prints one after the other."""
    decoder, rest = json.JSONDecoder(), text.lstrip()
    while rest:
        value, end = decoder.raw_decode(rest)
        yield value
        rest = rest[end:].lstrip()


def hold(words: Sequence[str], printed: str) -> None:
    """Raises AssertionError where a command (without `kcluster`) printed what its schema does not allow."""
    plain = [word for word in words if not word.startswith("/")]
    if not asks_for_json(plain) or not printed.strip() or not can_check():
        return
    # one table over all machines has the same form for every command
    table = "--file" in plain and plain[0] not in ("apply", "etcd")
    schema = schema_of(["exec"] if table else plain)
    if schema is None:
        raise AssertionError(f"docs/schemas has nothing for kcluster {' '.join(plain)}")
    for document in documents(printed):
        if faults := "\n".join(_faults(schema, document)):
            raise AssertionError(f"kcluster {' '.join(plain)} is not what {schema.name} says:\n{faults[-3000:]}")

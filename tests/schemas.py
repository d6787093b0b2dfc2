"""Holds what commands really say with `-o json` against docs/schemas."""

from __future__ import annotations

import functools
import json
from collections.abc import Iterator, Sequence
from pathlib import Path
from threading import Lock

import jsonschema

SCHEMAS = Path(__file__).resolve().parent.parent / "docs" / "schemas" / "v1"
ASKED = ("-ojson", "-o=json", "--output=json")
_TURN = Lock()  # a resolver serves one document at a time


@functools.cache
def _validator(file: Path) -> jsonschema.Draft7Validator:
    schema = json.loads(file.read_text())
    kind = jsonschema.validators.validator_for(schema)
    kind.check_schema(schema)
    return kind(schema, resolver=jsonschema.RefResolver(file.as_uri(), schema))


def _faults(schema: Path, document: object) -> list[str]:
    with _TURN:
        return [f"{list(fault.absolute_path)}: {fault.message}" for fault in _validator(schema).iter_errors(document)]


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
    if not asks_for_json(plain) or not printed.strip():
        return
    # one table over all machines has the same form for every command
    table = "--file" in plain and plain[0] not in ("apply", "check", "etcd")
    upkeep = plain[0] in ("certs", "encryption", "upgrade", "reboot") and "check-expiration" not in plain
    passed_on = upkeep and not {"status", "--status", "plan"}.isdisjoint(plain)
    schema = schema_of(["reboot" if upkeep else "exec"] if table and not passed_on else plain)
    if schema is None:
        raise AssertionError(f"docs/schemas has nothing for kcluster {' '.join(plain)}")
    for document in documents(printed):
        if faults := "\n".join(_faults(schema, document)):
            raise AssertionError(f"kcluster {' '.join(plain)} is not what {schema.name} says:\n{faults[-3000:]}")

"""Reads lines of [schema file, document] and answers each with a line that lists the document's faults.

schemas.py runs it with the distribution's Python, which has jsonschema, and keeps it running: its start
costs much more than a check.
"""

import json
import sys
from functools import cache
from pathlib import Path

import jsonschema


@cache
def validator_of(file):
    schema = json.loads(Path(file).read_text())
    kind = jsonschema.validators.validator_for(schema)
    kind.check_schema(schema)
    return kind(schema, resolver=jsonschema.RefResolver(Path(file).as_uri(), schema))


print("ready", flush=True)
for line in sys.stdin:
    file, document = json.loads(line)
    faults = validator_of(file).iter_errors(document)
    print(json.dumps([f"{list(fault.absolute_path)}: {fault.message}" for fault in faults]), flush=True)

"""`python3 -m kclab.parts [GROUP …]`: build what the groups name, unless it is in the cache."""

from __future__ import annotations

import argparse
import re
import sys
import time
from functools import partial

from .. import progress
from . import cache, groups
from .part import Part, ensure
from .step import StepFailed


def main() -> int:
    parser = argparse.ArgumentParser(prog="kclab.parts", description=__doc__)
    parser.add_argument("group", nargs="*", metavar="GROUP",
                        help=f"{', '.join(groups.NAMES)} (default: all)")
    chosen = parser.parse_args().group or ["all"]
    unknown = sorted(set(chosen) - set(groups.NAMES))
    if unknown:
        parser.error(f"no group {', '.join(unknown)}")
    return build(chosen)


def _go_progress(part: Part) -> str:
    """Go names each module that it downloads and each package that it compiles; it tells no total."""
    log = cache.root() / "log" / f"{part.name}.log"
    text = log.read_text(errors="replace") if log.exists() else ""
    if packages := len(re.findall(r"(?m)^[\w./-]+$", text)):
        return f"{packages} Go packages compiled"
    downloads = text.count("go: downloading")
    return f"{downloads} Go modules downloaded" if downloads else ""


def build(chosen: list[str]) -> int:
    started = time.monotonic()
    progress.report_when_quiet(progress.QUIET_LIMIT / 2)  # the caller may pass these lines on
    missing = [part for part in groups.wanted(chosen) if not part.is_built(cache.root())]
    try:
        for number, part in enumerate(missing, 1):
            with progress.activity(f"{part.name} ({number} of {len(missing)})", partial(_go_progress, part)):
                ensure(part, cache.root())
    except StepFailed as failure:
        print(f"error: {failure}", file=sys.stderr)
        return 1
    print(f"parts: {' '.join(chosen)} ready in {cache.root()} after "
          f"{time.monotonic() - started:.1f} s", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())

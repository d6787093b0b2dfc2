"""Runs a program on a real pseudo-terminal."""

import fcntl
import os
import pty
import re
import struct
import subprocess
import termios
from contextlib import suppress


def on_terminal(argv, columns=80, **variables):
    """Its exit code, and all that it wrote to both streams."""
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("4H", 50, columns, 0, 0))
    environment = os.environ | {"TERM": "xterm", "NO_COLOR": ""} | variables
    written = b""
    with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=theirs, stderr=theirs, env=environment) as program:
        os.close(theirs)
        with suppress(OSError):  # Linux reports the end as EIO
            while piece := os.read(ours, 65536):
                written += piece
    os.close(ours)
    return program.returncode, written.decode(errors="replace")


def too_wide(text, columns=80):
    """The lines of its tables and its lists of settings that do not fit. A remedy stays whole, to be pasted."""
    parts = re.findall(
        r"(?m)^(?:[A-Z][A-Z -]*  [A-Z][^a-z\n]*\n(?:(?:\S.*  | ).*\n)*|settings that .*\n(?:  .*\n)*)", text
    )
    lines = (line for part in parts for line in part.splitlines())
    return [line for line in lines if len(line) > columns and not line.startswith("  try: ")]

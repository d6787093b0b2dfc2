"""What a user sees while something takes long."""

import subprocess
import sys
import tempfile
import unittest

from kclab.settings import PACKAGE

# Each step lasts until the test has seen its line.
PROGRAM = r"""
import pathlib, sys
from kclab import jobs, progress, shell
folder = pathlib.Path(sys.argv[1])
progress.report_when_quiet(0.05)
script = f"echo '[312/680] a.o'; until [ -e {folder}/built ]; do sleep 0.01; done; echo broken; exit 1"
with jobs.Job("release build", ["sh", "-c", script], folder / "log", jobs.NINJA_STEPS) as job:
    shell.wait("a node", 600, lambda: shell.run(["test", "-e", f"{folder}/booted"]).ok)
    job.check()
"""


class Progress(unittest.TestCase):
    def test_a_pipe_gets_what_runs_and_how_far_it_is_and_a_failure_its_log(self):
        with tempfile.TemporaryDirectory() as folder:
            argv = [sys.executable, "-c", PROGRAM, folder]
            with subprocess.Popen(argv, cwd=PACKAGE.parent, stderr=subprocess.PIPE, text=True) as program:
                for expected, file in (("waiting for a node: ", "booted"), ("release build: [312/680]\n", "built")):
                    self.assertTrue(any(expected in line for line in program.stderr))
                    open(f"{folder}/{file}", "w").close()
                self.assertIn("release build failed:\n[312/680] a.o\nbroken", program.stderr.read())

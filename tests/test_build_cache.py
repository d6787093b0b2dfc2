"""Whether the gate takes a build's cache for warm, with a real ccache and CMake."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import build_cache
import run
import suites


class Warmth(unittest.TestCase):
    def setUp(self):
        directory = self.enterContext(tempfile.TemporaryDirectory())
        self.enterContext(mock.patch.dict(os.environ, CCACHE_DIR=directory))
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 3.22)\nproject(a NONE)\n")
        preset = '{"name": "dev", "generator": "Ninja", "binaryDir": "build/dev"}'
        (self.root / "CMakePresets.json").write_text(f'{{"version": 3, "configurePresets": [{preset}]}}')
        (self.root / "build/dev/unity").mkdir(parents=True)
        for number in range(4):
            (self.root / f"build/dev/unity/{number}.cpp").write_text(f'#include "{number}.h"\n')
            self.edit(number, "first")

    def edit(self, number, text):
        (self.root / f"{number}.h").write_text(f"// {number} {text}\n")

    def test_it_is_warm_after_a_build_until_more_than_half_of_its_units_have_changed(self):
        seen = [build_cache.is_warm("dev", self.root)]
        build_cache.note("dev", self.root)
        for number in range(3):
            self.edit(number, "second")
            seen.append(build_cache.is_warm("dev", self.root))
        self.assertEqual(seen, [False, True, True, False])

    def test_on_a_cold_cache_the_gate_leaves_out_only_the_builds_of_their_own_and_names_them(self):
        with mock.patch("sys.argv", ["test", "--gate"]):
            jobs, cold = run.choose(run.parse())
        self.assertEqual((list(jobs), cold), (list(suites.GATE), ["sanitized", "packages"]))

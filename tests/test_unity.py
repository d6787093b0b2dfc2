"""Which files scripts/unity.py compiles together; the real compiler confirms each case."""

import subprocess
import tempfile
import unittest
from pathlib import Path

import unity


def private(text):
    return f"namespace {{\n\n{text}\n\n}}  // namespace\n"


HEADER = "#pragma once\nstruct Shared {};\nint shared();\nnamespace paths {\nconstexpr int first = 1;\n}\n"
CLASHES = {
    "a constant": (private("constexpr int kLimit = 1;"), private("constexpr int kLimit = 2;")),
    "the second of two": (private("constexpr int kA{1}, kB{2};"), private("constexpr int kB = 2;")),
    "a function": (private("int twice(int x) { return x; }"), "static int twice(int x) { return twice(x); }\n"),
    "a type": (private("struct Row {};"), private("enum class Row { first };")),
    "an enumerator": (private("enum Colour { red, green };"), private("constexpr int green = 1;")),
    "different aliases": (private("using Size = int;"), private("using Size = long;")),
    "a template": (private("template <class T>\nvoid ask(T) {}"), private("template <class T>\nvoid ask(T) {}")),
    "another file's header": (private("struct Shared {};"), '#include "shared.h"\nShared made;\n'),
    "a namespace": ('#include "shared.h"\n', private("int paths() { return 1; }") + "int made = paths();\n"),
    "a shadowed variable": ("static const int path = 1;\n", "int open(int path) { return path; }\n"),
    "a macro": ("#define value 1\n", "int value = 2;\n"),
}


class Units(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = Path(scratch.name)
        (self.root / "shared.h").write_text(HEADER)

    def files(self, *texts):
        folder = Path(tempfile.mkdtemp(dir=self.root))
        for number, text in enumerate(texts):
            (folder / f"{number:02}.cpp").write_text(text)
        return sorted(folder.iterdir())

    def compiles(self, files):
        unit = "".join(f'#include "{file}"\n' for file in files)
        argv = ["c++", "-fsyntax-only", "-Werror=shadow", f"-I{self.root}", "-xc++", "-"]
        return subprocess.run(argv, input=unit, text=True, capture_output=True).returncode == 0

    def test_files_that_would_clash_are_kept_apart(self):
        for name, texts in CLASHES.items():
            files = self.files(*texts)
            units = unity.group(files, 16, self.root)
            self.assertFalse(self.compiles(files), name)
            self.assertEqual([self.compiles(unit) for unit in units], [True, True], name)

    def test_a_shared_header_and_a_repeated_alias_are_no_clash(self):
        start = '#include "shared.h"\n' + private("using Size = int;")
        files = self.files(start + "int shared() { return 1; }\n", start + "int other() { return shared(); }\n")
        self.assertEqual(unity.group(files, 16, self.root), [files])
        self.assertTrue(self.compiles(files))

    def test_units_are_of_even_size_and_hold_every_file_once(self):
        files = self.files(*[""] * 9)
        self.assertEqual(unity.group(files, 4, self.root), [files[:3], files[3:6], files[6:]])

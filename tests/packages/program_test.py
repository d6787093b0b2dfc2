"""The release program runs where the libraries of Ubuntu 22.04 or RHEL 9 are: their names, and their symbols' versions."""

from __future__ import annotations

import re
import unittest

from extent import long
from packages.made import KCLUSTER, ROOT, ask, packages

NEEDED = {"libssl.so.3", "libcrypto.so.3", "libstdc++.so.6", "libm.so.6", "libgcc_s.so.1", "libc.so.6",
          "libsystemd.so.0"}
NEWEST = {"GLIBC": (2, 34), "GLIBCXX": (3, 4, 29), "CXXABI": (1, 3, 13), "OPENSSL": (3, 0, 1), "GCC": (7, 0, 0),
          "LIBSYSTEMD": (249,)}


def needed_versions(program) -> set[tuple[str, tuple[int, ...]]]:
    """Of each library's versions that the linker will look for."""
    text = ask("readelf", "-V", "-W", str(program))
    return {(name, tuple(map(int, number.split("."))))
            for name, number in re.findall(r"Name: ([A-Z]+)_(\d+(?:\.\d+)*)\b", text)}


class Program(unittest.TestCase):
    program = KCLUSTER

    def test_what_it_is_linked_to(self):
        needed = set(re.findall(r"\(NEEDED\).*\[(.+)\]", ask("readelf", "-d", str(self.program))))
        self.assertEqual({name for name in needed if not name.startswith("ld-linux")}, NEEDED)

    def test_it_loads_only_libcurl_by_name(self):
        names = re.findall(rb"\0(lib[\w+-]+\.so\.\d+)\0", self.program.read_bytes())
        self.assertEqual({name.decode() for name in names} - NEEDED, {"libcurl.so.4"})

    def test_no_symbol_is_newer_than_the_oldest_libraries(self):
        found = needed_versions(self.program)
        self.assertEqual({name for name, _ in found}, set(NEWEST))
        self.assertEqual([row for row in sorted(found) if row[1] > NEWEST[row[0]]], [])

    def test_it_asks_for_no_version_of_libcurls_symbols_and_has_no_search_path(self):
        self.assertNotRegex(ask("readelf", "-V", "-d", "-W", str(self.program)), "CURL_|RUNPATH|RPATH")

    def test_it_is_stripped(self):
        self.assertNotIn(".symtab", ask("readelf", "-S", "-W", str(self.program)))


@long
class ProgramForArm64(Program):
    program = ROOT / "build/cross/kcluster"

    @classmethod
    def setUpClass(cls):
        packages()


if __name__ == "__main__":
    unittest.main()

"""The packages for arm64, and the program for the other architecture that each package holds."""

import json
import tarfile
import tempfile
import unittest
from pathlib import Path

from extent import long
from packages.made import ROOT, ask, only

PROGRAMS = {"amd64": ROOT / "build/release/kcluster", "arm64": ROOT / "build/cross/kcluster"}
PAIRS = (("amd64", "arm64"), ("arm64", "amd64"))


def build_id(path):
    return ask("readelf", "--notes", str(path)).split("Build ID: ")[1].split()[0]


@long
class Architectures(unittest.TestCase):
    def test_each_debian_package_has_both_programs(self):
        for own, other in PAIRS:
            with self.subTest(own), tempfile.TemporaryDirectory() as root:
                deb = str(only("kcluster_*.deb", own))
                self.assertEqual(ask("dpkg-deb", "--field", deb, "Architecture"), f"{own}\n")
                ask("dpkg-deb", "--extract", deb, root)
                self.assertEqual(build_id(f"{root}/usr/bin/kcluster"), build_id(PROGRAMS[own]))
                carried = Path(root, f"usr/lib/kcluster/kcluster-{other}")
                self.assertEqual(carried.read_bytes(), PROGRAMS[other].read_bytes())
                ask("lintian", "--fail-on", "error,warning", deb)

    def test_each_tarball_has_both_programs_and_its_own_bill(self):
        for own, other in PAIRS:
            with self.subTest(own), tarfile.open(only("kcluster-*-linux-*.tar.gz", own)) as tar:
                top = tar.getnames()[0]
                self.assertEqual(tar.extractfile(f"{top}/kcluster").read(), PROGRAMS[own].read_bytes())
                self.assertEqual(tar.extractfile(f"{top}/kcluster-{other}").read(), PROGRAMS[other].read_bytes())
                bill = json.load(tar.extractfile(f"{top}/sbom.cdx.json"))
                self.assertEqual({part["purl"].rpartition("=")[2] for part in bill["components"]}, {own, "all"})

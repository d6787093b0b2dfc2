"""The machine's own limits come back with the end of the last lab."""

import tempfile
import unittest
from pathlib import Path
from unittest import mock

from kclab import cgroups, host_settings


class Watchers(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.labs = Path(folder.name, "labs")
        self.limit = Path(folder.name, "limit")
        (self.labs / "one").mkdir(parents=True)
        for patch in (
            mock.patch.multiple(host_settings, LABS=self.labs, _WATCHERS_LIMIT=self.limit, _BRIDGE=self.labs),
            mock.patch.object(cgroups, "ROOT", self.labs),
        ):
            patch.start()
            self.addCleanup(patch.stop)

    def test_the_limit_is_raised_while_there_is_a_lab_and_set_back_after_the_last(self) -> None:
        self.limit.write_text("128\n")
        host_settings.apply()
        host_settings.apply()
        self.assertEqual(int(self.limit.read_text()), 1024)
        host_settings.restore()
        self.assertEqual(int(self.limit.read_text()), 1024)
        (self.labs / "one").rmdir()
        host_settings.restore()
        self.assertEqual(int(self.limit.read_text()), 128)
        self.assertEqual(list(self.labs.iterdir()), [])

    def test_a_limit_that_is_high_enough_is_left_alone(self) -> None:
        self.limit.write_text("8192\n")
        host_settings.apply()
        (self.labs / "one").rmdir()
        host_settings.restore()
        self.assertEqual(int(self.limit.read_text()), 8192)


if __name__ == "__main__":
    unittest.main()

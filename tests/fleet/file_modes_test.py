"""The mode that `files` gives a file which replaces another. The plan shows each change of a mode."""

import json

from fleet.simulation import APPLY, FleetTest, small_fleet

PATH = "/etc/example"
LIST = "/etc/kcluster/managed/files.json"


class Modes(FleetTest):
    start = staticmethod(small_fleet)

    def replace(self, content, path=PATH, **more):
        self.fleet.file["files"] = [{"path": path, "content": content, "machines": "w1", **more}]
        said = self.fleet.run(*APPLY).check().said()
        self.assertEqual((self.fleet.read("w1", path), self.fleet.run(*APPLY).check().actions()), (content, []))
        return said

    def setUp(self):
        super().setUp()
        self.fleet.write("w1", PATH, "before\n", 0o644)

    def test_the_mode_stays(self):
        for content in ("10.0.0.9 registry\n", self.fleet.read("c1", "/etc/kubernetes/pki/ca.crt")):
            self.assertNotIn("mode", self.replace(content))

    def test_a_file_that_every_process_reads_is_no_secret(self):
        self.fleet.write("w1", "/etc/nsswitch.conf", "passwd: files\n", 0o644)
        self.assertNotIn("mode", self.replace("passwd: files systemd\n", "/etc/nsswitch.conf"))

    def test_a_mode_in_the_file_wins(self):
        self.assertIn("mode 0644 to 0640", self.replace("password: hunter2hunter2\n", mode="0640"))

    def test_a_secret_is_only_for_the_owner_also_if_it_comes_later(self):
        self.replace("user: ana\n")
        said = self.replace("user: ana\npassword: hunter2hunter2\n")
        self.assertIn("mode 0644 to 0600", said)
        self.assertIn("it seems to contain a secret", said)

    def test_a_file_of_another_owner_passes_nothing_on(self):
        self.assertIn("mode 0644 to 0600", self.replace("text\n", owner="1000"))

    def test_what_an_earlier_release_made_private_stays_so(self):
        self.replace("text\n", mode="0600")
        self.assertEqual(set(json.loads(self.fleet.read("w1", LIST))["files"][PATH]), {"original", "sha256"})
        self.assertNotIn("mode", self.replace("text\n"))

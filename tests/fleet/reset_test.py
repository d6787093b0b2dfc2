"""What a reset removes, and the slips that must not lead to one."""

import json
import re
from hashlib import sha256

from fleet.simulation import APPLY, FILE, FleetTest, small_fleet

KUBELET_CONF = "/etc/kubernetes/kubelet.conf"
CONTAINERD = "/etc/containerd/config.toml"
PROXY = "/etc/kcluster/proxy.env"
APT_PROXY = "/etc/apt/apt.conf.d/90kcluster-proxy"
OWN_CONFIG = "version = 2\n"
LOGINS = '# BEGIN logins written by kcluster apply\n  auth = "c2VjcmV0"\n# END logins written by kcluster apply\n'


class ShortFlag(FleetTest):
    start = staticmethod(small_fleet)

    def test_without_a_file_it_is_refused_on_the_machines_of_a_file(self):
        for name in ("c1", "w1"):
            for more in ((), ("--yes",), ("-y", "--clean-network"), ("--dry-run",)):
                self.assertIn("-f without a file is ambiguous", self.refused("reset", "-f", *more, on=name))
        self.assertIn("-f without a file is ambiguous", self.refused("reset", "-yf", on="w1"))

    def test_a_restore_refuses_it_too(self):
        self.fleet.run("etcd", "backup", "/root/b.tar", on="c1").check()
        self.assertIn("-f without a file is ambiguous", self.refused("etcd", "restore", "/root/b.tar", "-f", on="c1"))

    def test_the_long_flags_reset_such_a_node(self):
        for name, flag in (("w1", "--force"), ("w2", "--yes")):
            self.fleet.run("reset", flag, on=name).check()
            self.assertIsNone(self.fleet.read(name, KUBELET_CONF))

    def test_it_resets_a_node_that_was_joined_by_hand(self):
        self.fleet.add("w3", "worker")
        self.fleet.run(*join_line(self.fleet), on="w3").check()
        self.fleet.run("reset", "-f", on="w3").check()
        self.assertIsNone(self.fleet.read("w3", KUBELET_CONF))

    def test_before_a_file_it_names_that_file(self):
        self.fleet.write("c1", FILE, "kind: Other")
        self.assertIn(FILE, self.refused("reset", "-f", FILE, "--yes", on="c1"))


def join_line(fleet, *flags):
    printed = fleet.run("join-command", *flags, on="c1").check().out
    return re.search(r"kcluster (join .*)", printed.replace("\\\n", ""))[1].split()


class JoinOnAControlPlane(FleetTest):
    def test_nobody_is_advised_to_reset_it(self):
        for name, flags in (("c1", ()), ("c2", ()), ("c1", ("--control-plane",))):
            said = self.refused(*join_line(self.fleet, *flags), on=name)
            self.assertIn("this node is a control plane of that very cluster", said)
            self.assertNotIn("reset", said)

    def test_without_a_hash_the_cluster_is_not_taken_for_another(self):
        words = [*join_line(self.fleet)[:4], "--discovery-token-unsafe-skip-ca-verification"]
        self.assertRegex(self.refused(*words, on="c1"), r"^(?!.*reset)this node is a control plane already")

    def test_the_line_of_another_cluster_still_meets_the_checks(self):
        words = [re.sub("sha256:.*", "sha256:" + "0" * 64, word) for word in join_line(self.fleet)]
        self.assertIn("kcluster reset", self.refused(*words, on="c1"))


class Passwords(FleetTest):
    start = staticmethod(small_fleet)

    def setUp(self):
        super().setUp()
        written = {PROXY: "HTTP_PROXY='http://ana:secret@proxy:3128'\n", APT_PROXY: '"http://ana:secret@proxy:3128"'}
        for path, text in written.items():
            self.fleet.write("w1", path, text, 0o600)
        listed = {path: {"sha256": sha256(text.encode()).hexdigest()} for path, text in written.items()}
        self.fleet.write("w1", "/etc/kcluster/managed/proxy.json", json.dumps({"version": 1, "files": listed}))
        self.fleet.write("w1", CONTAINERD, OWN_CONFIG + LOGINS, 0o600)

    def assert_gone(self):
        left = [self.fleet.read("w1", path) for path in (PROXY, APT_PROXY, CONTAINERD)]
        self.assertEqual(left, [None, None, OWN_CONFIG])

    def test_a_pruned_machine_loses_them(self):
        self.fleet.drop("w1")
        self.fleet.run(*APPLY, "--prune").check()
        self.assert_gone()

    def test_a_reset_names_them_with_the_command_that_removes_them(self):
        shown = self.fleet.run("reset", "--yes", on="w1").check().out
        remedy = re.search(rf"the passwords of the proxy in {PROXY}\n +kcluster (.*)", shown)[1]
        self.assertIn("secret", self.fleet.read("w1", PROXY))
        self.fleet.run(*remedy.split(), "--yes", on="w1").check()
        self.assert_gone()

    def test_a_reset_of_all_machines_removes_them_on_request(self):
        self.fleet.run("reset", "--yes", "--clean-passwords").check()
        self.assert_gone()

    def test_an_edited_file_stays_and_is_named(self):
        self.fleet.write("w1", APT_PROXY, self.fleet.read("w1", APT_PROXY) + "\n// mine", 0o600)
        shown = self.fleet.run("reset", "--yes", "--clean-passwords", on="w1").check().out
        self.assertIn(f"{APT_PROXY}, which was edited", shown)
        self.assertIsNone(self.fleet.read("w1", PROXY))

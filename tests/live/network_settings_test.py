"""The tunnel's checksum offload, and the API balancer beside needrestart."""

import unittest
from pathlib import Path

import real_servers
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.ssh_site import FILE, Site

WORKER = "cka-worker1"
SLOW = "set up without checksum offload"
# What a card that corrupts checksums amounts to. Bit 312 after the UDP header is the inner packet's protocol.
LOSE_TCP = "table ip lossy { chain c { type filter hook prerouting priority 0; udp dport 4789 @th,312,8 6 drop; }; }"
BALANCER = "kcluster-api-balancer.service"
# needrestart's own configuration is Perl, and reads conf.d. This prints those of its arguments that it spares.
SPARED = """our %nrconf; do "/etc/needrestart/needrestart.conf"; die $@ if $@; my $rules = $nrconf{override_rc};
for my $unit (@ARGV) { print "$unit\\n" if grep { $unit =~ /$_/ && !$rules->{$_} } keys %$rules }"""


class NetworkSettings(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "livesettings"), (CONTROL, WORKER))
        cls.control, cls.worker = cls.site.nodes
        cls.site.document["podNetwork"] = "vxlan"
        cls.site.apply()

    def offloads(self):
        """Segmentation is where the speed comes from, and the kernel turns it off with the checksums."""
        shown = [sh(node, "ethtool -k kcluster-vxlan") for node in self.site.nodes]
        return ["tx-checksumming: on" in each and "tcp-segmentation-offload: on" in each for each in shown]

    def status(self, node):
        return " ".join(kcluster(node, "status").out.split())

    def test_1_a_new_tunnel_has_offload(self):
        self.assertEqual(self.offloads(), [True, True])
        self.assertNotIn(SLOW, self.status(self.control))

    def test_2_check_names_the_setting_when_only_tcp_is_lost_and_its_command_reaches_all_nodes(self):
        self.worker.exec(["nft", "-f", "-"], LOSE_TCP.encode()).check()
        self.addCleanup(sh, self.worker, "nft delete table ip lossy")
        said = self.site.run("check", "--file", FILE, "--timeout=20s").err
        self.assertRegex(said, "(?s)ping gets through .*`tunnelChecksumOffload: false`")
        (command,) = (each for each in said.split("`") if each.startswith("kcluster init phase"))
        sh(self.control, command)
        wait("offload to be off", 60, lambda: self.offloads() == [False, False], 1)

    def test_3_a_tunnel_from_before_the_setting_changes_only_when_the_file_says_so(self):
        forget = '{"data": {"checksumOffload": null}}'
        self.site.cluster.kubectl("-n", "kube-system", "patch", "cm", "kcluster-pod-network", "-p", forget).check()
        sh(self.worker, "systemctl restart kcluster-pod-network; kcluster pod-network sync")
        self.assertEqual(self.site.apply("--skip-check"), [])
        self.assertEqual(self.offloads(), [False, False])
        self.assertRegex(self.status(self.control), f"{SLOW}.*`tunnelChecksumOffload: true`")
        self.site.document["tunnelChecksumOffload"] = True
        self.assertIn(f"{CONTROL}: turn the tunnel's checksum offload on", self.site.apply())
        self.assertEqual(self.offloads(), [True, True])
        self.assertNotIn(SLOW, self.status(self.control))

    def test_4_needrestart_leaves_the_balancer_alone_and_status_says_what_is_due(self):
        package = Path(real_servers.from_debian("needrestart", "needrestart")).parents[2]
        self.worker.push(package / "etc/needrestart/needrestart.conf", "/etc/needrestart/needrestart.conf")
        sh(self.worker, "apt-get install -y haproxy")
        kcluster(self.worker, "api-balancer", "install", self.control.address).check()
        units = (BALANCER, "dbus.service", "kcluster-pod-network.service")
        self.assertEqual(self.worker.exec(["perl", "-e", SPARED, *units]).check().out.split(), list(units[:2]))
        self.assertNotIn("still runs", self.status(self.worker))
        sh(self.worker, "cd /usr/lib/*-linux-gnu; cp libssl.so.3 new; mv new libssl.so.3")
        self.assertRegex(self.status(self.worker), f"balancer still runs .*libssl.*`systemctl reload {BALANCER}`")
        sh(self.worker, f"systemctl reload {BALANCER}")
        wait("the new library", 60, lambda: "still runs" not in self.status(self.worker), 1)
        kcluster(self.worker, "reset", "--force").check()
        self.assertNotIn("kcluster", sh(self.worker, "ls /etc/needrestart/conf.d"))

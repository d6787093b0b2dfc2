"""A node changes nothing of its host's kernel."""

import unittest
from pathlib import Path

from kclab.shell import wait
from live.changes import sh
from live.clusters import booted, own_lab

OF_THE_KUBELET = ("kernel/panic", "kernel/panic_on_oops", "vm/overcommit_memory")
CPU_WEIGHT_FILES = ("cpu.shares", "cpu.weight")  # of cgroup v1 and v2


def on_host(*settings):
    return [Path("/proc/sys", setting).read_text() for setting in settings]


class HostIsolation(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = booted(own_lab(cls, "livehost"))

    def test_the_kubelet_sets_copies_of_its_sysctls(self):
        before = on_host(*OF_THE_KUBELET)
        sh(self.node, "systemd-run kubelet --fail-cgroupv1=false --cgroup-driver=systemd")
        ask = f"cd /proc/sys; cat {' '.join(OF_THE_KUBELET)}"
        wait("the kubelet's values", 30, lambda: sh(self.node, ask).replace("\n", "") == "1011")
        self.assertEqual(on_host(*OF_THE_KUBELET), before)
        # also where the host has those values already
        self.assertEqual(sh(self.node, ask.replace("cat", "stat -fc %T")).split(), ["tmpfs"] * 3)

    def test_no_other_is_writable_but_those_of_its_own_network(self):
        writable = sh(self.node, "find /proc/sys -path /proc/sys/net -prune -o -type f -writable -print").split()
        self.assertEqual(set(sh(self.node, f"stat -fc %T {' '.join(writable)}").split()), {"tmpfs"})
        before = on_host("net/ipv4/ip_default_ttl")
        sh(self.node, f"sysctl net.ipv4.ip_default_ttl={int(before[0]) - 1}")
        self.assertEqual(on_host("net/ipv4/ip_default_ttl"), before)

    def test_it_gets_a_larger_share_of_the_cpus_on_request(self):
        groups = self.node.groups
        (weight,) = (file for each in groups.folders for name in CPU_WEIGHT_FILES for file in each.glob(name))
        usual = int(weight.read_text())
        groups.set_cpu_weight(8)
        self.assertEqual(int(weight.read_text()), 8 * usual)

"""The lab on a host like a laptop: systemd, cgroup v2, swap and kernel modules. The tests build on each other."""

import json
import unittest

from kclab import host, rootfs
from kclab.parts.images import WEB_ARCHIVE
from kclab.settings import CACHE, CNI, CONTAINERD, CONTROL, KCLUSTER, KUBERNETES, REPOSITORY
from kclab.shell import wait
from kclab.uml import Machine
from live.changes import sh
from live.clusters import own_lab

LAB = f"KCLUSTER_CACHE={CACHE} KCLUSTER_UNDER_TEST={KCLUSTER} KCLUSTER_LAB_KEYS=ECDSA-P256 {REPOSITORY}/scripts/lab"
IN_NODE = f"{LAB} node exec {CONTROL}"
BOOT_ID = "cat /proc/sys/kernel/random/boot_id"
HOST_STATE = """sysctl -a -r '^(vm|fs.inotify|kernel.(panic|keys|pid_max|core)|net.bridge|net.ipv4.ip_forward)' 2>&-
cut -f 1 /proc/swaps; cat /sys/fs/cgroup/cgroup.subtree_control; ls /sys/fs/cgroup; ip netns; ip -br link
findmnt -lno TARGET | grep -vx -e /run/netns -e '.*binfmt_misc'"""


class LabOnCgroupV2(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        lab = own_lab(cls, "labhost")
        cls.host = Machine(lab.name, lab.folder / "host", "host", "192.168.1.60")
        cls.host.memory, cls.host.packages = "4500M", ("python3", *host.PACKAGES)
        programs = [f"bin/kubernetes-{KUBERNETES}/{name}" for name in ("kubeadm", "kubectl", "kubelet")]
        built = (*programs, f"bin/{CNI}", f"bin/{CONTAINERD}", f"images/{KUBERNETES}", WEB_ARCHIVE)
        cls.host.copied = (REPOSITORY / "scripts", KCLUSTER, rootfs.ensure(), *(CACHE / each for each in built))
        cls.host.boot()
        sh(cls.host, "fallocate -l 256M /swap; chmod 600 /swap; mkswap /swap; swapon /swap")
        cls.before = sh(cls.host, HOST_STATE)

    def test_1_a_node_boots_and_runs_a_command(self):
        self.assertIn("/swap ", self.before)
        self.assertNotIn("net.bridge", self.before)
        sh(self.host, f"{LAB} node up {CONTROL}")
        self.assertEqual(sh(self.host, f"{IN_NODE} stat -fc %T /sys/fs/cgroup"), "cgroup2fs\n")
        self.assertEqual(sh(self.host, f"{IN_NODE} cat /etc/hostname"), f"{CONTROL}\n")

    def test_2_it_pauses_and_resumes(self):
        ticks = f"{CACHE}/labs/main/{CONTROL}/upper/ticks"
        sh(self.host, f"{IN_NODE} systemd-run sh -c 'while sleep 0.1; do echo >>/ticks; done'")
        wait("the first tick", 30, lambda: self.host.exec(["test", "-e", ticks]).ok)
        sh(self.host, f"{LAB} node pause {CONTROL}")
        paused = self.host.read(ticks)
        self.assertIn("paused", sh(self.host, f"sleep 2; {LAB} status"))
        self.assertEqual(self.host.read(ticks), paused)
        sh(self.host, f"{LAB} node resume {CONTROL}")
        wait("the next tick", 30, lambda: self.host.read(ticks) != paused)

    def test_3_it_reboots_from_within(self):
        before = sh(self.host, f"{IN_NODE} {BOOT_ID}")
        sh(self.host, f"{IN_NODE} systemctl reboot || true")
        wait("its next boot", 60, lambda: sh(self.host, f"{IN_NODE} {BOOT_ID} || true") not in ("", before), 1)
        sh(self.host, f"{LAB} node up {CONTROL}")

    def test_4_it_passes_preflight_with_no_check_ignored(self):
        sh(self.host, f"{LAB} seed {CONTROL} {KUBERNETES}; {IN_NODE} install /dev/stdin /usr/bin/kcluster <{KCLUSTER}")
        checks = json.loads(sh(self.host, f"{IN_NODE} kcluster preflight -o json"))["checks"]
        self.assertEqual([check["findings"] for check in checks if check["name"] == "Swap"], [[]])

    def test_5_it_runs_a_cluster(self):
        self.assertRegex(sh(self.host, f"{LAB} up --no-build --workers 0"), f"{CONTROL} +Ready")

    def test_6_the_host_is_left_as_it_was(self):
        sh(self.host, f"{LAB} down")
        self.assertEqual(sh(self.host, HOST_STATE), self.before)

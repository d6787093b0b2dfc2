"""A user without kcluster drives a machine from its image, with the keys in an ssh agent."""

import tempfile
import unittest
from pathlib import Path

from kclab import host
from kclab.settings import CONTROL, REPOSITORY, WORKERS
from kclab.shell import run, wait
from kclab.systems import System
from live.changes import sh
from live.clusters import booted, own_lab
from live.guide import with_lab_settings
from live.internet import bring_package

HOME, AGENT = "/home/ubuntu", "/tmp/agent"
MAC_SETTINGS = b"Host *\n  UseKeychain yes\n  StrictHostKeyChecking accept-new\n"
# The flags of docs/install.md, as ctr spells them.
MOUNTS = (f"src={HOME},dst={HOME}", f"src={AGENT},dst=/run/ssh-agent")
FLAGS = [f"--env=HOME={HOME}", "--env=USER=ubuntu", f"--cwd={HOME}"]
FLAGS += [f"--mount=type=bind,{each},options=rbind:rw" for each in MOUNTS]


class FromImage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        lab = own_lab(cls, "liveimage")
        cls.control, cls.laptop = (booted(lab, name, system=System(ssh=True)) for name in (CONTROL, WORKERS[0]))
        bring_package(cls.laptop)
        host.provide(["mmdebstrap"])
        with tempfile.TemporaryDirectory() as directory:
            deb, image = Path(directory, "kcluster.deb"), Path(directory, "image.tar")
            deb.write_bytes(cls.laptop.read(sh(cls.laptop, "ls /root/*.deb").strip()))
            run([str(REPOSITORY / "packaging/image/build"), str(deb), str(image)], timeout=900).check()
            cls.laptop.exec(["ctr", "images", "import", "-"], image).check()
        cls.image = sh(cls.laptop, "ctr images ls -q").strip()
        agent = f"ssh-agent -a {AGENT} >/dev/null 2>&1; SSH_AUTH_SOCK={AGENT} ssh-add /tmp/key; rm /tmp/key"
        sh(cls.laptop, f"su ubuntu -c 'mkdir -p ~/.ssh; ssh-keygen -q -t ed25519 -N \"\" -f /tmp/key; {agent}'")
        cls.laptop.exec(["su", "ubuntu", "-c", "cat >~/.ssh/config"], MAC_SETTINGS).check()
        cls.control.push(cls.laptop.read("/tmp/key.pub"), f"{HOME}/.ssh/authorized_keys")
        wait("sshd", 30, lambda: cls.control.exec(["systemctl", "is-active", "ssh"]).ok)

    def kcluster(self, *words, flags=FLAGS):
        """ctr takes arguments in place of the entrypoint, and Docker after it."""
        line = ["ctr", "run", "--rm", "--net-host", *flags, self.image, "kcluster", "/usr/local/bin/entrypoint", *words]
        return self.laptop.exec(line, timeout=600)

    def test_it_creates_a_cluster_and_the_kubeconfig_is_the_users(self):
        generated = self.kcluster("config", "generate", self.control.address).check().out
        self.laptop.push(f"networkPolicies: false\n{with_lab_settings(generated)}".encode(), f"{HOME}/cluster.yaml")
        self.kcluster("apply", "--file", "cluster.yaml", "--yes").check()
        self.assertEqual(sh(self.laptop, f"cd {HOME}; stat -c %U .kube .kube/config .ssh/known_hosts"), "ubuntu\n" * 3)
        self.assertRegex(sh(self.laptop, "su -l ubuntu -c 'kubectl get nodes'"), f"{CONTROL} +Ready")

    def test_without_a_home_it_says_what_to_add(self):
        refused = self.kcluster("version", flags=[])
        self.assertEqual((refused.code, "-e HOME" in refused.err), (3, True), refused)

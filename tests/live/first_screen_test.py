"""The README's and install.md's ways from bare machines to a cluster, typed word by word.

The distribution's packages lie on the node's disk, those of pkgs.k8s.io on a server of the lab; images come as from a
registry. All else is done by the commands themselves.
"""

from __future__ import annotations

import re
import unittest

from kclab.cgroups import is_unified
from kclab.cluster import Cluster, configured
from kclab.parts.versions import CURRENT
from kclab.seed import bring_images
from kclab.settings import CONTROL, KUBERNETES, WORKERS
from kclab.shell import Result, wait
from kclab.systems import BARE, System
from live.changes import sh
from live.clusters import own_lab
from live.consoles import DOCS, README, lines_to_type
from live.fitness import CONFIG
from live.guide import with_lab_settings
from live.internet import Internet, bring_package
from live.policies import Policies
from live.protections import Protected
from live.systems_test import PREPARED

INIT = "kcluster init --pod-network-cidr 10.244.0.0/16 --pod-network bridge"
SCRIPTS = "/usr/share/kcluster/"


def minor(version: str) -> str:
    return version.rpartition(".")[0]


class OwnMachines(Policies, Protected, unittest.TestCase):
    """As a user with sudo, on a laptop and three machines that have only what Debian's standard installation has."""

    def boot(self) -> None:
        lab = own_lab(type(self), "liveown")
        self.laptop = lab.node("laptop", "192.168.1.50").up(None, System(BARE, ssh=True))
        self.nodes = [lab.node(name).up(None, System(BARE, ssh=True)) for name in (CONTROL, *WORKERS[:2])]
        self.control, self.worker, _ = self.nodes
        self.cluster = Cluster(lab, self.control)
        internet = Internet(self.addClassCleanup, lab, [self.laptop, *self.nodes])
        internet.publish_packages(KUBERNETES)
        internet.publish_images(KUBERNETES)
        internet.publish_firewall()
        bring_package(self.laptop)
        sh(self.laptop, "apt-get update")
        sh(self.laptop, "mkdir -p ~ubuntu/build/packages; mv /root/*.deb ~ubuntu/build/packages")
        self.type("mkdir -p .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519")
        for node in self.nodes:
            sh(node, "install -d -o ubuntu ~ubuntu/.ssh")
            node.push(self.laptop.read("/home/ubuntu/.ssh/id_ed25519.pub"), "/home/ubuntu/.ssh/authorized_keys")
            node.push(PREPARED, "/etc/containerd/config.toml")
            sh(node, "/usr/local/lib/lab-modules")
            wait("sshd", 30, lambda node=node: node.exec(["systemctl", "is-active", "ssh"]).ok)
            self.type(f"ssh -o StrictHostKeyChecking=accept-new {node.address} true")
            self.assertEqual(sh(node, "which curl iptables runc || ls /usr/lib/*/libcurl* || true"), "")

    def type(self, line: str) -> str:
        """All that it prints. Each question is answered with y."""
        command = ["su", "-l", "ubuntu", "-c", f"{line} 2>&1" if ">" not in line else line]
        return self.laptop.exec(command, b"y\n", 900).check().out

    def test_the_lines_of_the_readme_end_with_three_ready_nodes(self) -> None:
        self.boot()
        text = README.read_text().replace(CURRENT, KUBERNETES)
        build, install, generate, apply, get_kubectl, get_nodes = lines_to_type("A cluster on your own machines", text)
        self.assertEqual(build, "sudo scripts/package --native")  # tests/packages runs that
        self.type(install)
        self.type(generate)
        generated = self.type("cat cluster.yaml")
        self.assertRegex(generated, r"(?ms)^bundle: \{systems: \[debian-12/amd64\].*^podNetwork: bridge")
        self.laptop.push(
            with_lab_settings(generated.replace(CURRENT, KUBERNETES)).encode(), "/home/ubuntu/cluster.yaml"
        )

        printed = self.type(apply)
        print(printed)
        warnings = re.findall(r"(?m)warning: (?:[-\w, ]+: )?(\w+: .*)", printed)
        self.assertEqual(sorted(warnings), sorted(set(warnings)))
        self.assertRegex(printed, r"(?m)^changed: cka-control: .*create the cluster.* \(\d+ s\)$")
        self.assertIn(f"to install it: {get_kubectl}\n", printed)
        self.assertIn("healthy", self.type(printed.splitlines()[-1].removeprefix("next: ")))

        self.type(get_kubectl)
        self.assertEqual(len(re.findall(r"(?m)^cka-\w+ +Ready", self.type(get_nodes))), 3)
        self.assertEqual(sh(self.laptop, "which kubelet || true"), "")
        sh(self.nodes[0], f"systemctl is-active kcluster-certs-renew.timer; {SCRIPTS}setup-kubetools.sh --help")
        self.assertIn("no changes", self.type(apply))
        sh(self.nodes[0], f"{SCRIPTS}setup-kubetools.sh {KUBERNETES} --only-kubectl")
        self.assert_is_protected(*self.nodes)
        self.start_pods_and_policy()
        self.assert_policy_holds()


class FirstScreen(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        lab = own_lab(cls, "livefirst")
        cls.node = lab.node(CONTROL).up(None, System(BARE))
        cls.cluster = Cluster(lab, cls.node)
        bring_package(cls.node)
        cls.node.exec(["/usr/local/lib/lab-modules"]).check()
        Internet(cls.addClassCleanup, lab, [cls.node]).publish_packages(KUBERNETES)
        sh(cls.node, "apt-get update")

    def type(self, line: str) -> Result:
        return self.node.exec(["bash", "-c", f"cd && {line}"], b"y\n", timeout=600)  # apt may ask

    def test_from_a_bare_machine_to_a_cluster(self) -> None:
        text = (DOCS / "install.md").read_text().replace(CURRENT, KUBERNETES).replace(minor(CURRENT), minor(KUBERNETES))
        *installing, preflight = lines_to_type("Install the package", text) + lines_to_type("Prepare a node", text)
        init, *rest = lines_to_type("Create a cluster by hand", text)
        self.assertEqual(
            [re.split(r"[ /_]", line.removeprefix(SCRIPTS))[0] for line in installing],
            ["apt", "setup-container.sh", "setup-kubetools.sh"],
        )
        self.assertEqual((preflight, init), ("kcluster preflight", INIT))
        for line in installing:
            with self.subTest(line):
                done = self.type(line)
                self.assertEqual(done.code, 0, f"{line}\n{done.out}\n{done.err}")
                if line.startswith("apt"):
                    self.names_both_scripts(self.type(preflight))
                if line.startswith(SCRIPTS):
                    self.changes_nothing_again(line)
        self.node.exec(["/usr/local/lib/lab-runtime"]).check()
        self.is_fit_but_for_cgroups(self.type(preflight))
        bring_images(self.node, KUBERNETES)
        self.node.push(configured(self.node, KUBERNETES), CONFIG)
        done = self.type(init.replace("--pod-network-cidr 10.244.0.0/16", f"--config {CONFIG}"))
        self.assertEqual(done.code, 0, done.err)
        self.cluster.wait_settled()
        for line in rest:
            self.type(line).check()

    def names_both_scripts(self, done: Result) -> None:
        self.assertEqual(done.code, 2, done.err)
        self.assertRegex(done.out, rf"(?s)try: `{SCRIPTS}setup-container.sh .*try: `{SCRIPTS}setup-kubetools.sh ")
        skipped = re.findall(r"(?m)^skipped +(\S+)", done.out)
        self.assertEqual(skipped, ["ContainerRuntimeVersion", "CgroupDriver", "SandboxImage"])

    def changes_nothing_again(self, line: str) -> None:
        said = self.type(line).check().out.splitlines()
        self.assertEqual(said, said[-1:])
        self.assertIn("ready", said[-1])

    def is_fit_but_for_cgroups(self, done: Result) -> None:
        """The lab's host may have cgroup v1, which a kubelet from v1.35 on refuses unless it is told otherwise."""
        is_accepted = is_unified() or minor(KUBERNETES) < "v1.35"
        errors = re.findall(r"(?m)^error +(\S+)", done.out)
        self.assertEqual(
            (done.code, errors), (0, []) if is_accepted else (2, ["SystemVerification"]), done.out + done.err
        )


if __name__ == "__main__":
    unittest.main()

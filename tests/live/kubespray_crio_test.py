"""A cluster of the real kubeadm with kubespray's kubelet, and containerd passed off as CRI-O."""

import json
import re
import subprocess
import unittest
from contextlib import contextmanager
from pathlib import Path

from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.settings import CONTROL, DNS_SERVICE, PACKAGE
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.internet import Internet
from live.old_site import OldSite
from live.protected_site import ProtectedSite
from servers import repository

NEW_CRIO = f"1.{CURRENT.split('.')[1]}"
OLD_CRIO = f"1.{int(CURRENT.split('.')[1]) - 1}"
# At CRI-O's own path, the kubelet would ask it for statistics in a protocol of its own.
SOCKET = "/run/relay/crio.sock"
CRIO_UNIT = f"""[Service]
RuntimeDirectory=relay
ExecStartPre=sh /root/wipe
ExecStart=perl /root/crio_relay.pl {SOCKET}
ExecStartPost=sh -c 'until [ -S {SOCKET} ]; do sleep 0.1; done'
[Install]
WantedBy=multi-user.target
"""
WIPE = """crio --version >>/root/starts
if [ -e /run/crio-version ] && ! crio --version | cmp -s /run/crio-version; then
  ctr -n k8s.io containers ls -q | tee -a /root/wiped | xargs -r -n 1 ctr -n k8s.io tasks rm --force
fi
crio --version >/run/crio-version
"""
KUBELET_UNIT = "/etc/systemd/system/kubelet.service"
CONFIG = "/etc/kubernetes/kubelet-config.yaml"
LAYOUT = f"""systemctl stop kubelet
mv /usr/bin/kubelet /usr/local/bin; rm -r /usr/lib/systemd/system/kubelet.service.d
(cat /var/lib/kubelet/config.yaml; echo 'healthzPort: 10348') | grep -v 'healthzPort: 10248' >{CONFIG}
echo 'KUBELET_ARGS="--config={CONFIG} --kubeconfig=/etc/kubernetes/kubelet.conf \
--container-runtime-endpoint=unix://{SOCKET}"' >/etc/kubernetes/kubelet.env
cat >{KUBELET_UNIT} <<'END'
[Service]
EnvironmentFile=-/etc/kubernetes/kubelet.env
ExecStart=/usr/local/bin/kubelet $KUBELET_ARGS
Restart=always
[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload; systemctl reenable kubelet; systemctl start kubelet"""
ASKING = f"""import dns, select, sys
while not select.select([sys.stdin], [], [], 0.1)[0]:
    print(len(dns.ask("{DNS_SERVICE}", "kubernetes.default.svc.cluster.local")))"""
DNS = ("-n", "kube-system", "deployment/coredns")


class SiteOfOne(OldSite):
    def __init__(self, add_cleanup, lab):
        ProtectedSite.__init__(self, lab, [CONTROL], PREVIOUS)
        self.internet = Internet(add_cleanup, lab, self.nodes)
        self.create(PREVIOUS)


class KubesprayWithCrio(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = site = SiteOfOne(cls.addClassCleanup, own_lab(cls, "livespray"))
        cls.node = node = site.nodes[0]
        bring_images(node, CURRENT)
        site.internet.publish_packages(CURRENT)
        for minor in (OLD_CRIO, NEW_CRIO):
            repository.publish_cri_o(site.internet.served, site.internet.key, f"v{minor}", CRIO_UNIT)
        node.push(WIPE.encode(), "/root/wipe")
        node.push(Path(__file__).with_name("crio_relay.pl"), "/root/crio_relay.pl")
        node.push(
            next((site.internet.served / repository.CRI_O.format(minor=f"v{OLD_CRIO}")).glob("*.deb")), "/root/a.deb"
        )
        sh(node, "rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; dpkg --force-confold -i /root/a.deb")
        sh(node, "systemctl enable --now crio; echo reject >/etc/crio/policy.json")
        sh(node, LAYOUT)
        wait("the kubelet on CRI-O", 90, lambda: cls.runs() == (PREVIOUS, f"cri-o://{OLD_CRIO}.0"), 1)
        site.cluster.wait_settled()
        site.describe()
        site.text = re.sub(r"kubernetesVersion: .*", f"kubernetesVersion: {CURRENT}", site.text)

    @classmethod
    def runs(cls):
        return (*cls.site.versions(), *cls.site.versions("containerRuntimeVersion"))

    @contextmanager
    def asking_dns(self):
        """Yields a list that afterwards has the number of addresses in each answer."""
        answers = []
        argv = ["ip", "netns", "exec", self.node.full_name, "python3", "-c", ASKING]
        with subprocess.Popen(argv, cwd=PACKAGE, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as asker:
            yield answers
            answers += map(int, asker.communicate("\n")[0].split())

    def assert_crio_has_changed_in_order(self, minor):
        self.assertEqual(self.runs(), (CURRENT, f"cri-o://{minor}.0"))
        self.assertEqual(sh(self.node, "cat /root/wiped /etc/crio/policy.json").split(), ["reject"])
        self.assertEqual(sh(self.node, "cat /root/starts").split(), ["crio", "version", f"{minor}.0"])
        self.assertIn(f"/v{minor}/", sh(self.node, "cat /etc/apt/sources.list.d/cri-o.list"))
        self.site.await_health()

    def test_1_a_kubelet_of_no_package_is_refused_before_the_first_step(self):
        for flags in (["--dry-run"], []):
            self.assertIn("its kubelet is /usr/local/bin/kubelet, but the package", self.site.refused(*flags))
        self.assertEqual(self.site.versions() | self.site.server_versions(), {PREVIOUS})

    def test_2_once_it_is_moved_the_control_plane_is_upgraded_and_no_dns_query_fails(self):
        """On a system that apply would not set up, with a source that is gone. A hook stops it before the drain."""
        sh(
            self.node,
            f"mv /usr/local/bin/kubelet /usr/bin; sed -i s,/local/,/, {KUBELET_UNIT}; systemctl daemon-reload",
        )
        sh(self.node, "printf 'ID=ubuntu\\nVERSION_ID=20.04\\n' >/etc/os-release")
        source = b"deb https://apt.kubernetes.io/ kubernetes-xenial main\n"
        self.node.push(source, "/etc/apt/sources.list.d/kubernetes.list")
        kubectl = self.site.cluster.kubectl
        image = kubectl("get", *DNS, "-o", "jsonpath={..image}").check().out
        older = re.sub(":.*", ":v1.12.0", image)
        sh(self.node, f"ctr -n k8s.io images tag --force {image} {older}")
        kubectl("set", "image", *DNS, f"coredns={older}").check()
        kubectl("rollout", "status", *DNS).check()
        wait("the end of the old pods", 60, lambda: sh(self.node, "pgrep -c coredns").strip() == "2", 1)
        hook = {"name": "stop", "when": "beforeDrain", "run": "false"}
        self.site.add_line("Machines", f"hooks: [{json.dumps(hook)}]")
        with self.asking_dns() as answers:
            self.assertIn("--skip-hooks stop", self.site.refused())
            wait("the end of the old pods", 60, lambda: sh(self.node, "pgrep -c coredns").strip() == "2", 1)
        self.assertEqual(self.site.server_versions(), {CURRENT})
        self.assertNotEqual(kubectl("get", *DNS, "-o", "jsonpath={..image}").check().out, older)
        self.assertEqual(set(answers), {1}, f"{answers.count(0)} of {len(answers)} queries failed")

    def test_3_cri_o_changes_with_the_kubelet(self):
        sh(self.node, "rm /root/starts")
        plan = self.site.apply("--skip-hooks=stop", "--skip-check")
        self.assertIn(f"CRI-O to {NEW_CRIO}", " ".join(plan))
        self.assert_crio_has_changed_in_order(NEW_CRIO)

    def test_4_and_by_hand_it_goes_back(self):
        sh(self.node, "rm /root/starts")
        kcluster(self.node, "upgrade", "node", "--drain", f"--cri-o={OLD_CRIO}").check()
        self.assert_crio_has_changed_in_order(OLD_CRIO)

    def test_5_a_new_setting_reaches_the_file_that_the_kubelet_reads(self):
        kcluster(self.node, "reconfigure", "apply", "--yes", "--set", "kubelet.maxPods=77").check()
        self.assertIn("maxPods: 77", sh(self.node, f"cat {CONFIG}"))
        wait(
            "the kubelet's report",
            60,
            lambda: self.site.cluster.objects("nodes")[0]["status"]["capacity"]["pods"] == "77",
        )

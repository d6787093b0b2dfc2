"""Pod networks from manifests, against a real API server: a stand-in for Calico's operator that really runs, and the
manifests of Calico and flannel as they are published, whose images the lab does not have."""

import hashlib
import json
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cli.pod_network_test import GITHUB, RELEASES
from extent import OPTIONAL
from kclab import host, web
from kclab.cluster import configured
from kclab.seed import sandbox
from kclab.settings import CONTROL, KUBERNETES, REPOSITORY
from kclab.shell import run, wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.internet import Internet
from live.ssh_site import APPLY, Site

PUBLISHED = REPOSITORY.parent / "shared/manifests"
URL = "https://raw.githubusercontent.com/example/network/v1/operator.yaml"
RESOURCES = b"""apiVersion: operator.tigera.io/v1
kind: Installation
metadata: {name: default}
spec: {calicoNetwork: {ipPools: [{cidr: 192.168.0.0/16}]}}
"""
IMPATIENT = b"""apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
timeouts: {controlPlaneComponentHealthCheck: 10s}
"""
PHASE = ("init", "phase", "pod-network")
INIT = ("init", "--config=/root/cluster.yaml")
REPLACED = "overlaps the machines' network 192.168.1.0/24, so podSubnet 10.244.0.0/16 is used instead"
# From inside a pod, until the file /root/enough exists: a line for each connection to the API's Service.
KNOCK = (
    """while [ ! -e /root/enough ]; do timeout 0.5 bash -c '</dev/tcp/10.96.0.1/443' 2>&1; echo $?; sleep 0.1; done"""
)
ADDRESSES = b"""{"cniVersion": "1.0.0", "name": "k8s-pod-network",
"plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "10.244.0.0/26"}}]}"""


def networks(*sources):
    return [f"--pod-network={source}" for source in sources]


class NetworkManifests(unittest.TestCase):
    """The tests go on from one another."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "livemanifests"), (CONTROL, "cka-worker1"))
        cls.control, cls.worker = cls.site.nodes
        cls.cluster = cls.site.cluster
        cls.cluster.equip(cls.control)
        cls.image = sandbox(cls.control)
        operator = Path(__file__).with_name("stand_in_calico.yaml").read_bytes().replace(b"@pause@", cls.image.encode())
        cls.operator = f"{URL}#sha256={hashlib.sha256(operator).hexdigest()}"
        Internet(cls.addClassCleanup, cls.site.lab, (cls.control, cls.site.laptop)).publish(URL, operator)
        for node in (cls.control, cls.site.laptop):
            node.push(RESOURCES, "/root/resources.yaml")
        cls.control.push(configured(cls.control, KUBERNETES), "/root/cluster.yaml")
        cls.control.push(IMPATIENT, "/root/impatient.yaml")

    def get(self, *words):
        return json.loads(self.cluster.kubectl("get", *words, "-o", "json").check().out)

    def pool(self):
        return self.get("installation", "default")["spec"]["calicoNetwork"]["ipPools"][0]["cidr"]

    def assert_no_check_pod(self):
        self.assertNotIn("network-check", self.cluster.kubectl("get", "pods", "-A").check().out)

    def test_1_a_dry_run_needs_no_operator(self):
        done = kcluster(self.control, *INIT, "--dry-run", *networks(self.operator, "resources.yaml")).check()
        self.assertIn("Installation default: would be applied once the cluster serves its kind", done.err)
        sh(self.control, "test ! -e /etc/kubernetes/pki")

    def test_2_init_waits_for_the_operators_kind_and_for_a_pods_address(self):
        done = kcluster(self.control, *INIT, *networks(self.operator, "resources.yaml")).check()
        self.assertEqual(done.err.count(REPLACED), 1, done.err)
        sh(self.control, "test -s /etc/cni/net.d/10-calico.conflist")
        self.assertEqual((self.pool(), self.control.read("resources.yaml")), ("10.244.0.0/16", RESOURCES))
        self.assert_no_check_pod()
        again = kcluster(self.control, *INIT, *networks(self.operator, "resources.yaml")).check()
        self.assertIn("nothing was changed", again.out)

    def test_2b_pods_wait_for_the_only_api_server_although_the_network_puts_its_rule_first(self):
        wait(
            "CoreDNS", 120, lambda: self.get("deploy", "coredns", "-n", "kube-system")["status"].get("readyReplicas"), 1
        )
        pod = sh(self.control, "pgrep -o -x coredns").strip()
        with ThreadPoolExecutor() as pool:
            knocked = pool.submit(self.control.exec, ["nsenter", "-n", "-t", pod, "bash", "-c", KNOCK], None, 600)
            renewed = kcluster(self.control, "certs", "renew", "apiserver")
            sh(self.control, "touch /root/enough")
        renewed.check()
        self.assertNotIn("refused", knocked.result().out)
        self.assertLessEqual({"0", "124"}, set(knocked.result().out.split()))

    def test_3_a_drain_ends_although_a_pod_keeps_coming_back(self):
        self.cluster.join(self.worker)
        spec = {
            "hostNetwork": True,
            "nodeSelector": {"kubernetes.io/hostname": self.worker.name},
            "tolerations": [{"operator": "Exists"}],
            "containers": [{"name": "pause", "image": self.image}],
        }
        labels = {"app": "returns"}
        deployment = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}}
        web.apply(
            self.cluster,
            {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "returns"}, "spec": deployment},
        )
        wait("its pod", 60, lambda: self.get("deployment", "returns")["status"].get("readyReplicas"), 0.5)
        kcluster(self.control, "node", "remove", self.worker.name).check()
        self.assertNotIn(self.worker.name, self.cluster.kubectl("get", "nodes").check().out)
        kcluster(self.worker, "reset", "--force").check()

    @unittest.skipUnless(PUBLISHED.is_dir(), f"{OPTIONAL}the published manifests are not in ../shared/manifests")
    def test_4_the_published_manifests_are_accepted_as_they_are(self):
        """Their pods cannot start here, so the stand-in goes on giving the addresses."""
        for path in PUBLISHED.glob("*/*.y*ml"):
            self.control.push(path, f"/root/{path.relative_to(PUBLISHED)}")
        old, new = "calico-v3.27.0", "calico-v3.32.1"
        operator = [f"{new}/tigera-operator.yaml", f"{new}/custom-resources.yaml"]
        waited = kcluster(self.control, *PHASE, "--config=impatient.yaml", *networks(*operator))
        self.assertRegex(waited.err, "(?s)timed out .* the kind APIServer of operator.tigera.io/v1.*tigera-operator-")
        for files, kind, name in (
            ([f"{old}/tigera-operator.yaml", f"{old}/custom-resources.yaml"], "apiserver", "default"),
            ([f"{new}/operator-crds.yaml", *operator], "whisker", "default"),
        ):
            with self.subTest(files[0]):
                kcluster(self.control, *PHASE, *networks(*files)).check()
                self.get(kind, name, "-n", "kube-system")
                self.assertEqual(self.pool(), "10.244.0.0/16")
        for file, pod in (
            (f"{new}/calico.yaml", "kube-system/calico-node-"),
            ("flannel-v0.28.9/kube-flannel.yml", "kube-flannel/kube-flannel-ds-"),
        ):
            with self.subTest(file):
                waited = kcluster(self.control, *PHASE, "--config=impatient.yaml", *networks(file))
                self.assertRegex(waited.err, f"(?s)timed out .* the pod network to be ready on {CONTROL}.*{pod}")
                if pod.startswith("kube-system/calico"):
                    flannel = kcluster(self.control, *PHASE, *networks("flannel-v0.28.9/kube-flannel.yml"))
                    self.assertIn("the cluster's pod network is calico", flannel.err)
                    self.cluster.kubectl("delete", "-n", "kube-system", "daemonset/calico-node").check()
                    self.cluster.kubectl("delete", "installation/default").check()

    def test_5_what_the_network_leaves_is_named_and_then_removed(self):
        sh(
            self.control,
            "iptables -A INPUT -p tcp --dport 9 -j DROP; ip link add calibre type bridge;"
            "ip link add cni0 type bridge; ip address add 10.244.0.1/24 dev cni0; ip link set cni0 up;"
            "cd /etc/cni/net.d; touch .kubernetes-cni-keep 87-podman-bridge.conflist",
        )
        host.provide(("ipset",))  # the node has none, like a user's
        ipset = ["nsenter", "--net", "--target", str(self.control.leader()), "ipset"]
        for name in ("cali40all-ipam-pools", "banned"):
            run([*ipset, "create", name, "hash:net"]).check()
        sh(self.control, "iptables -A cali-INPUT -m set --match-set cali40all-ipam-pools src -j ACCEPT")
        listed = kcluster(self.control, "reset", "--force").check().out
        self.assertIn(" umount /run/calico/cgroup && rm -r /run/calico\n", listed)
        for words in ("10-calico.conflist", "route flush proto 12", "-e cali-", "reset --clean-network"):
            self.assertIn(words, listed)
        self.assertNotIn("cni-keep", listed)
        refused = kcluster(self.control, *INIT, "--pod-network=bridge")
        self.assertEqual(refused.code, 2, refused.err)
        self.assertRegex(refused.err, "(?s)would use /etc/cni/net.d/10-calico.conflist.*reset --clean-network")
        self.assertNotIn("NetworkRanges", refused.err)
        state = "iptables-save | grep -v '^[#:]'; ip -o link | cut -d ' ' -f 2; ip route; ls -A /etc/cni/net.d"
        state += "; ls /run; cut -d ' ' -f 2 /proc/mounts"
        before = sh(self.control, state)
        dry = kcluster(self.control, "reset", "--clean-network", "--dry-run").check()
        self.assertIn("run ip link delete cni0", dry.out)
        self.assertEqual(sh(self.control, state), before)
        result(self.control, "reset", "--force", "--clean-network")
        after = sh(self.control, state)
        self.assertNotRegex(after, "KUBE-|cali-|blackhole|cni0|calico")
        self.assertEqual(run([*ipset, "list", "-name"]).check().out, "banned\n")
        for kept in ("--dport 9", "calibre", "podman", "cni-keep", "default via"):
            self.assertIn(kept, after)
        sh(self.control, "rm /etc/cni/net.d/87-podman-bridge.conflist")

    def test_6_a_network_that_gives_no_address_fails_and_the_next_one_works(self):
        kcluster(self.control, *INIT).check()
        self.control.push(b"{apiVersion: v1, kind: Namespace, metadata: {name: inert}}", "/root/inert.yaml")
        failed = kcluster(self.control, *PHASE, "--config=impatient.yaml", *networks("inert.yaml"))
        self.assertEqual(failed.code, 1, failed.err)
        self.assertRegex(failed.err, "timed out .* a pod on cka-control to get an address")
        self.assert_no_check_pod()
        kcluster(self.control, *PHASE, "--config=cluster.yaml", "--pod-network=bridge").check()
        self.cluster.wait_ready()

    def test_7_apply_takes_a_list_and_its_range_becomes_the_clusters(self):
        kcluster(self.control, "reset", "--force", "--clean-network").check()
        del self.site.machines[self.worker.name]
        self.site.document["podNetwork"] = [self.operator, "resources.yaml"]
        self.site.without = ("podSubnet", "networking")
        refused = self.site.run(*APPLY)
        self.assertRegex(refused.err, "192.168.0.0/16 in /root/resources.yaml overlaps the machines' network 192.168.1")
        self.site.laptop.push(RESOURCES.replace(b"192.168.", b"10.77."), "/root/resources.yaml")
        self.assertIn(f"cka-control: apply {URL}, /root/resources.yaml", self.site.apply())
        self.assertEqual(self.get("node", CONTROL)["spec"]["podCIDR"], "10.77.0.0/24")
        self.assertEqual(self.site.apply(), [])


@unittest.skipUnless(PUBLISHED.is_dir(), f"{OPTIONAL}the published manifests are not in ../shared/manifests")
class NetworkByName(unittest.TestCase):
    """The published files against a real API server. Their pods cannot start here, so the test does their part."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "livebyname"), (CONTROL,))
        cls.control, cls.cluster = cls.site.nodes[0], cls.site.cluster
        cls.internet = Internet(cls.addClassCleanup, cls.site.lab, (cls.control, cls.site.laptop))
        for release, place in RELEASES.items():
            for path in (PUBLISHED / release).iterdir():
                cls.internet.publish(f"https://{GITHUB}/{place}/{path.name}", path.read_bytes())
        cls.control.push(IMPATIENT, "/root/impatient.yaml")

    def apply(self, network, *flags):
        self.site.document["podNetwork"] = network
        return self.site.apply("--skip-check", *flags)

    def kubectl(self, words):
        return self.cluster.read(*words.split())

    def pool(self, key):
        return self.kubectl(f"get installation default -o jsonpath={{.spec.calicoNetwork.ipPools[0].{key}}}")

    def test_1_calico_is_installed_with_the_clusters_subnet_and_then_needs_no_download(self):
        self.assertIn(f"{CONTROL}: install Calico v3.32.1", self.apply("calico:v3.32.1", "--dry-run"))
        self.apply("none")
        self.control.push(ADDRESSES, "/etc/cni/net.d/10-calico.conflist")
        self.control.push(PUBLISHED / "calico-v3.32.1/operator-crds.yaml", "/root/crds.yaml")
        self.kubectl("create -f /root/crds.yaml")
        self.assertEqual(self.apply("calico:v3.32.1"), [f"{CONTROL}: install Calico v3.32.1"])
        self.assertEqual(self.pool("cidr"), "10.244.0.0/16")
        (self.internet.served / GITHUB).rename(self.internet.served / "away")
        self.addCleanup((self.internet.served / "away").rename, self.internet.served / GITHUB)
        self.assertEqual(self.apply("calico") + self.apply("calico:v3.32.1"), [])

    def test_2_an_older_release_stays_until_the_file_names_a_newer_one(self):
        self.kubectl("delete configmap kcluster-apply -n kube-system")
        self.kubectl("delete deployment tigera-operator -n tigera-operator")
        self.kubectl("create namespace calico-system")
        pod = {"nodeSelector": {"no": "node"}, "containers": [{"name": "node", "image": "calico/node:v3.31.7"}]}
        spec = {"selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": pod}}
        metadata = {"name": "calico-node", "namespace": "calico-system"}
        web.apply(self.cluster, {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": metadata, "spec": spec})
        edit = [{"op": "replace", "path": "/spec/calicoNetwork/ipPools/0/encapsulation", "value": "IPIP"}]
        self.cluster.kubectl("patch", "installation", "default", "--type=json", "-p", json.dumps(edit)).check()
        self.assertEqual(self.apply("calico"), [])
        self.assertIn("already runs calico", kcluster(self.control, *PHASE, *networks("calico")).check().err)
        self.assertIn("pod network is calico", kcluster(self.control, *PHASE, *networks("flannel")).err)

        with ThreadPoolExecutor() as pool:
            moved = pool.submit(self.apply, "calico:v3.32.1")
            wait("the operator", 300, lambda: moved.done() or self.kubectl("get deploy -n tigera-operator -o name"), 1)
            self.kubectl("set image -n calico-system daemonset/calico-node node=calico/node:v3.32.1")
        self.assertEqual(moved.result(), [f"{CONTROL}: move Calico from v3.31.7 to v3.32.1"])
        self.assertEqual(self.pool("encapsulation"), "IPIP")

    def test_3_flannel_gets_the_clusters_subnet(self):
        self.kubectl("delete daemonset calico-node -n calico-system")
        self.kubectl("delete installation default")
        stored = self.kubectl("get configmap kubeadm-config -n kube-system -o json").replace("10.244.", "10.77.")
        web.apply(self.cluster, json.loads(stored))
        waited = kcluster(self.control, *PHASE, "--config=impatient.yaml", *networks("flannel"))
        self.assertRegex(waited.err, "(?s)using flannel v0.28.9.*timed out .*kube-flannel/kube-flannel-ds-")
        settings = json.loads(self.kubectl("get configmap kube-flannel-cfg -n kube-flannel -o json"))["data"]
        self.assertEqual(json.loads(settings["net-conf.json"])["Network"], "10.77.0.0/16")

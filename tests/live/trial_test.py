"""The first and the last section of docs/guides/from-kubeadm.md, on a cluster of kubeadm whose ConfigMaps are stale."""

import json

from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.guide import Guide
from live.tenants import WORKERS

APPLY = ("apply", "--file", "cluster.yaml", "--skip-check")


class TrialAndLeaving(Guide):
    maxDiff = None

    def edit_stored(self, name, key, edit):
        (stored,) = (
            each for each in self.theirs.objects("cm", "-n", "kube-system") if each["metadata"]["name"] == name
        )
        patch = json.dumps({"data": {key: edit(stored["data"][key])}})
        self.theirs.kubectl("-n", "kube-system", "patch", "cm", name, "-p", patch).check()

    def printed_file(self):
        text = sh(self.site.nodes[0], "SUDO_USER=ubuntu kcluster config print machines")
        self.site.laptop.push(text.encode(), "cluster.yaml")
        return text

    def steps(self, *flags):
        plan = result(self.site.laptop, *APPLY, *flags)["plan"]
        return [f"{each['machine']}: {each['action']}" for each in plan if "install kcluster" not in each["action"]]

    def capacities(self):
        return [node["status"]["capacity"]["pods"] for node in self.theirs.objects("nodes")]

    def configz(self, node):
        return self.theirs.kubectl("get", "--raw", f"/api/v1/nodes/{node.name}/proxy/configz").out

    def make_stale(self):
        control, worker = self.site.nodes
        dead = f"controlPlaneEndpoint: {control.address}:16443\n"
        scheduler = "scheduler: {extraArgs: [{name: port, value: '0'}]}"
        self.edit_stored(
            "kubeadm-config", "ClusterConfiguration", lambda text: text.replace("scheduler: {}", scheduler) + dead
        )
        self.edit_stored("kubelet-config", "kubelet", lambda text: text + "maxPods: 20\n")
        for node in self.site.nodes:
            own = "podsPerCore: 90" if node is control else ""
            sh(node, f"printf 'registryBurst: 7\\n{own}\\n' >>/var/lib/kubelet/config.yaml; systemctl restart kubelet")
        wait(
            "the kubelets", 60, lambda: all('"registryBurst":7' in self.configz(node) for node in (control, worker)), 1
        )
        self.theirs.wait_settled()

    def test_a_trial_changes_nothing_and_leaving_leaves_nothing(self):
        self.boot("livetrial", (CONTROL, WORKERS[0]))
        control, worker = self.site.nodes
        laptop = self.site.laptop
        self.theirs = Cluster(self.site.lab, control, "kubeadm")
        self.assertEqual(self.theirs.init(), 0)
        self.theirs.join(worker)
        self.theirs.connect()
        self.theirs.wait_settled()
        self.assertNotIn("#", self.printed_file())
        self.make_stale()

        self.open("from-kubeadm.md")
        trial, *others, leaving = self.unread
        self.unread = {trial: self.unread[trial].partition("`upgrade plan` lists")[0], leaving: self.unread[leaving]}
        self.follow(trial)
        self.assertIn(CURRENT, kcluster(laptop, "upgrade", "plan", "--file", "cluster.yaml").check().out)
        text = self.printed_file()
        for stale in ("16443", "maxPods", "extraArgs.port", "registryBurst", f"podsPerCore.*{worker.name} has another"):
            self.assertRegex(text, f"(?m)^# - .*{stale}")
        self.assertRegex(text, "(?m)^registryBurst: 7")
        self.assertEqual(self.steps("--yes"), [])
        self.assertEqual(self.capacities(), ["110", "110"])

        laptop.push(text.replace("\nregistryBurst: 7", "\nregistryBurst: 7\nmaxPods: 20").encode(), "cluster.yaml")
        self.assertEqual(self.steps("--yes"), [f"{node.name}: apply the changed settings" for node in self.site.nodes])
        wait("the new capacity", 60, lambda: self.capacities() == ["20", "20"], 1)

        self.follow(leaving)
        kinds = "configmaps,secrets,roles,rolebindings,leases,clusterroles,clusterrolebindings"
        self.assertNotIn("kcluster", self.theirs.kubectl("get", kinds, "-A", "-o", "name").check().out)
        self.assertEqual(sh(control, "find /etc /var /usr/local /run -xdev -name '*kcluster*' -prune"), "")
        sh(control, "systemctl restart kubelet")
        self.theirs.wait_settled()

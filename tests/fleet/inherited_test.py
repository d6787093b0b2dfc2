"""Clusters whose stored configuration is stale: the printed file describes what runs, and changes nothing."""

import json
import re

import schemas
from fleet.laws import broken_laws
from fleet.simulation import APPLY, NEW, OLD, FleetTest, Run, small_fleet

MAPS = "/api/v1/namespaces/kube-system/configmaps"
APPS = "/apis/apps/v1/namespaces/kube-system"
KUBELET = "/var/lib/kubelet/config.yaml"
SCHEDULER = "/etc/kubernetes/manifests/kube-scheduler.yaml"
PRINTED = "/root/printed.yaml"
DEAD = "10.9.9.9:6443"
LABEL, MASTER = "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"


class Inherited(FleetTest):
    def edit_map(self, name, key, edit):
        before = self.fleet.api(f"{MAPS}/{name}")["data"][key]
        self.assertNotEqual(edit(before), before)
        self.fleet.api(f"{MAPS}/{name}", "PATCH", {"data": {key: edit(before)}})

    def store(self, key, value):
        """A top-level key of kubeadm-config."""
        line = f"{key}: {json.dumps(value)}\n"
        self.edit_map(
            "kubeadm-config", "ClusterConfiguration", lambda text: re.sub(f"(?m)^{key}:.*\n", "", text) + line
        )

    def store_for_kubelets(self, key, value):
        self.edit_map(
            "kubelet-config", "kubelet", lambda text: re.sub(f"(?m)^{key}:.*\n", "", text) + f"{key}: {value}\n"
        )

    def stored(self):
        return "".join(f"{self.fleet.api(f'{MAPS}/{name}')['data']}" for name in ("kubeadm-config", "kubelet-config"))

    def edit(self, names, path, pattern, replacement):
        for name in names:
            text, count = re.subn(pattern, replacement, self.fleet.read(name, path), count=1)
            self.assertEqual(count, 1)
            self.fleet.write(name, path, text, 0o600)
        self.fleet.wait(60)

    def add_flag(self, names, flag):
        self.edit(names, SCHEDULER, "- kube-scheduler\n", f"- kube-scheduler\n    - {flag}\n")

    def set_server(self, names, kubeconfig, server):
        self.edit(names, f"/etc/kubernetes/{kubeconfig}", r"server: \S+", f"server: https://{server}")

    def set_proxy_server(self, server):
        self.edit_map("kube-proxy", "kubeconfig.conf", lambda text: re.sub(r"https://\S+", f"https://{server}", text))

    def printed(self, on="c1"):
        """Its comments, and its documents."""
        lines = self.fleet.run("config", "print", "machines", on=on).check().out.splitlines(keepends=True)
        return ["".join(line for line in lines if line.startswith("#") == wanted) for wanted in (True, False)]

    def apply(self, text, *flags):
        self.fleet.write("laptop", PRINTED, text)
        self.fleet.wait(60)
        return Run(**self.fleet.request(do="run", on="laptop", user="ana", words=[*APPLY, *flags, "--file", PRINTED]))

    def plan(self, text):
        run = self.apply(text, "--dry-run", "--output=json").check()
        schemas.hold(["apply", "--output=json"], run.out)
        return json.loads(run.out)

    def steps(self, text):
        return [f"{each['machine']}: {each['action']}" for each in self.plan(text)["plan"]]

    def other_than_upgrade(self, text):
        steps = self.steps(text.replace(OLD, NEW))
        self.assertIn(f"c1: upgrade the control plane to {NEW}", steps)
        return [each for each in steps if not re.search(f"{NEW}|CRI-O|take a backup", each)]

    def assert_harmless(self, text):
        before = self.stored()
        self.assertEqual((self.apply(text).check().actions(), self.stored()), ([], before))
        self.assertEqual(self.other_than_upgrade(text), [])

    def assert_printed(self, comment, has=None, lacks=None, on="c1"):
        comments, text = self.printed(on)
        self.assertRegex(comments, comment)
        self.assertRegex(text, has or "kind: Machines")
        self.assertNotRegex(text, lacks or "\0")
        self.assert_harmless(text)
        return text


class OfOneControlPlane(Inherited):
    start = staticmethod(lambda: small_fleet(has_defaults=False))

    def test_an_unedited_cluster_has_no_comments(self):
        self.assert_printed("^$")

    def test_a_dead_endpoint_that_only_kubeadm_config_names(self):
        self.store("controlPlaneEndpoint", DEAD)
        text = self.assert_printed(f"has controlPlaneEndpoint {DEAD}", has="Endpoint: 10.0.1.1:6443", lacks=DEAD)
        for other in (re.sub("controlPlaneEndpoint.*", "", text), text.replace("10.0.1.1:6443", DEAD)):
            self.assert_harmless(other)
            self.assertIn(DEAD, " ".join(self.apply(other, "--dry-run").events("warning")))

    def test_a_machine_that_joins_gets_what_runs_and_not_what_was_stored(self):
        self.store("controlPlaneEndpoint", DEAD)
        self.store_for_kubelets("cgroupDriver", "cgroupfs")
        self.fleet.add("w3", "worker")
        text = self.printed()[1].replace("machines:\n", "machines:\n- {name: w3, address: 10.0.1.4, role: worker}\n")
        self.assertEqual(broken_laws(self.apply(text).check()), [])
        self.assertIn("cgroupDriver: systemd", self.fleet.read("w3", KUBELET))
        self.assertNotRegex(self.stored(), f"{DEAD}|cgroupfs")

    def test_a_kubelet_setting_that_is_on_no_node(self):
        self.store_for_kubelets("maxPods", 20)
        self.assert_printed("kubelet-config has kubelet.maxPods 20, but the cluster runs without it", lacks="maxPods")

    def test_a_file_that_asks_for_it_brings_it_to_each_node_and_says_so(self):
        self.store_for_kubelets("maxPods", 20)
        text = self.printed()[1] + "maxPods: 20\n"
        change = [{"key": "kubelet.maxPods", "from": None, "to": 20}]
        self.assertEqual(self.plan(text)["nodeSettings"], dict.fromkeys(self.fleet.names, change))
        self.assertRegex(self.apply(text).check().out, "on c1, w1, w2:\n  kubelet.maxPods: not set -> 20")
        self.assertEqual([name for name in self.fleet.names if "maxPods: 20" not in self.fleet.read(name, KUBELET)], [])

    def test_one_that_only_a_later_worker_has_changes_nothing(self):
        self.store_for_kubelets("maxPods", 20)
        self.edit(["w2"], KUBELET, r"\Z", "maxPods: 20\n")
        self.assert_printed("c1 runs without it; this file has what is stored, since w2 has another", has="maxPods: 20")

    def test_a_cgroup_driver_that_all_nodes_have_otherwise(self):
        self.store_for_kubelets("cgroupDriver", "cgroupfs")
        self.assert_printed('"cgroupfs", but the cluster runs with "systemd"', lacks="cgroupfs")

    def test_a_setting_that_only_the_control_plane_has_is_not_the_clusters(self):
        self.edit(["c1"], KUBELET, r"\Z", "maxPods: 250\n")
        self.assert_printed("lacks kubelet.maxPods, but c1 runs with 250", lacks="maxPods")

    def test_flags_volumes_names_and_images_that_are_only_stored(self):
        volume = {"name": "audit", "hostPath": "/etc/audit", "mountPath": "/etc/audit"}
        flags = [{"name": "insecure-port", "value": "0"}, {"name": "authorization-mode", "value": "AlwaysAllow"}]
        self.store("apiServer", {"extraArgs": flags, "extraVolumes": [volume], "certSANs": ["gone.example"]})
        self.store("imageRepository", "gone.example")
        self.assert_printed(
            "kubeadm-config has apiServer.extraArgs.insecure-port", lacks="insecure-port|authorization|audit|gone"
        )

    def test_a_stored_flag_that_would_stop_the_upgrade_is_removed_first_without_a_restart(self):
        self.store_for_kubelets("featureGates", "{SizeMemoryBackedVolumes: true}")
        text = self.printed()[1]
        self.assertEqual(self.steps(text), [])
        self.assertEqual(self.other_than_upgrade(text), ["c1: apply the changed settings"])
        run = self.apply(text.replace(OLD, NEW)).check()
        self.assertRegex(run.out, "only stored:\n.*SizeMemoryBackedVolumes: true -> not set")
        self.assertRegex(run.out, "apply the changed settings +-\n")

    def test_a_flag_that_was_added_by_hand_is_printed_and_stays_under_any_file(self):
        self.add_flag(["c1"], "--v=4")
        text = self.assert_printed("lacks scheduler.extraArgs.v", has='name: v\n +value: "4"')
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])
        self.assertRegex(self.apply(text.replace('"4"', '"2"')).check().out, "on c1:\n  scheduler.extraArgs.v: 4 -> 2")
        self.assertIn("--v=2", self.fleet.read("c1", SCHEDULER))

    def test_secrets_and_what_a_later_version_removes_stay_out_of_the_file(self):
        self.add_flag(["c1"], "--feature-gates=SidecarContainers=true")
        self.add_flag(["c1"], "--client-secret=hunter2")
        self.assert_printed("(?s)may be a secret.*a later version does not start", lacks="Sidecar|hunter2")
        self.assertNotIn("hunter2", self.printed()[0])

    def test_deleted_addons_are_printed_as_disabled(self):
        for path in (f"{APPS}/daemonsets/kube-proxy", f"{MAPS}/kube-proxy", f"{APPS}/deployments/coredns"):
            self.fleet.api(path, "DELETE")
        has = "(?s)dns:\n  disabled: true.*proxy:\n  disabled: true"
        self.assert_printed("(?s)no CoreDNS.*no kube-proxy", has=has)
        self.fleet.cluster["scheduler"] = {"extraArgs": [{"name": "v", "value": "2"}]}
        self.fleet.run(*APPLY).check()
        self.assertEqual(
            [self.fleet.api(f"{APPS}/{kind}")["items"] for kind in ("daemonsets", "deployments")], [[], []]
        )

    def test_a_stored_version_that_is_behind(self):
        self.store("kubernetesVersion", "v1.35.1")
        self.assert_printed('has kubernetesVersion "v1.35.1"', has=f"kubernetesVersion: {OLD}")

    def test_a_control_plane_with_only_the_label_master(self):
        self.fleet.api("/api/v1/nodes/c1", "PATCH", {"metadata": {"labels": {LABEL: None, MASTER: ""}}})
        self.assert_printed(f"kubectl label node c1 {LABEL}=", has="name: c1\n  role: control-plane")


class OfThreeControlPlanes(Inherited):
    def test_workers_keep_their_own_proxy_on_localhost(self):
        self.set_server(["w1", "w2"], "kubelet.conf", "localhost:6443")
        self.set_proxy_server("localhost:6443")
        self.assert_printed("^$", has="controlPlaneEndpoint: 10.0.0.100:6443")

    def test_a_worker_keeps_another_address_that_works_but_not_a_dead_one(self):
        self.set_server(["w1"], "kubelet.conf", "10.0.1.2:6443")
        text = self.assert_printed("^$")
        self.assertIn("w1: it reaches the API at https://10.0.1.2:6443", self.apply(text, "--dry-run").said())
        self.set_server(["w1"], "kubelet.conf", DEAD)
        self.assertEqual(self.steps(text), ["w1: use the endpoint 10.0.0.100:6443"])

    def test_a_move_that_kcluster_has_begun_is_finished(self):
        self.fleet.run("reconfigure", "endpoint", "10.0.1.1:6443", on="c1").check()
        moves = [f"{name}: use the endpoint 10.0.1.1:6443" for name in ("c2", "c3", "w1", "w2")]
        self.assertEqual(self.steps(self.printed()[1]), moves)

    def test_without_a_stored_endpoint_the_file_does_not_ask_for_the_api_balancer(self):
        self.store("controlPlaneEndpoint", "")
        self.assert_printed("has no controlPlaneEndpoint", has="controlPlaneEndpoint: 10.0.0.100:6443")

    def test_a_flag_of_one_control_plane_changes_nothing_wherever_the_file_is_printed(self):
        self.add_flag(["c2"], "--v=4")
        self.assert_printed("c2 runs with .*since c1 has another value", lacks="name: v\n", on="c2")
        self.assert_printed("^$")

    def test_a_file_that_asks_for_the_flag_of_the_first_brings_it_to_the_others(self):
        self.add_flag(["c1"], "--v=4")
        self.fleet.cluster["scheduler"] = {"extraArgs": [{"name": "v", "value": "4"}]}
        self.fleet.run(*APPLY).check()
        self.assertIn("--v=4", self.fleet.read("c3", SCHEDULER))

    def test_a_stored_flag_that_some_lack_does_not_come_with_another_change(self):
        self.store("scheduler", {"extraArgs": [{"name": "v", "value": "4"}]})
        self.add_flag(["c3"], "--v=4")
        text = self.assert_printed("c3 has another value", has="name: v\n")
        self.apply(
            f"{text}---\n{{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, maxPods: 9}}"
        ).check()
        self.assertEqual(["--v=4" in self.fleet.read(name, SCHEDULER) for name in ("c1", "c2")], [False, False])

    def test_an_upgrade_asks_for_the_label_by_which_they_find_each_other(self):
        self.fleet.api("/api/v1/nodes/c2", "PATCH", {"metadata": {"labels": {LABEL: None, MASTER: ""}}})
        text = self.printed()[1]
        self.assertEqual(self.steps(text), [])
        self.assertIn(f"kubectl label node c2 {LABEL}=", self.apply(text.replace(OLD, NEW)).error)

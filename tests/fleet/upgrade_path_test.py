"""Upgrades through several minor versions, and of the runtime. The simulator notes each breach of the skew policy."""

import json
import random
import re
import unittest
from functools import cache

from extent import long, slow
from fleet.cases import versions
from fleet.laws import broken_laws, changing_calls, leftovers
from fleet.laws_test import SEED, naming
from fleet.simulation import APPLY, NEW, OLD, Fleet, FleetTest, blank_fleet, kill_driver, lose_machine

OLDEST, NEWEST = "v1.29.4", "v1.37.3"
PHASES = ("certs all", "kubeconfig all", "etcd local", "control-plane all", "kubelet-start", "wait-control-plane")
PHASES += ("upload-config all", "mark-control-plane", "bootstrap-token", "kubelet-finalize all", "addon all")
KUBELET_CONFIG = "/var/lib/kubelet/config.yaml"
STORED = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config"


@cache
def old_fleet():
    """init creates no such cluster, but its phases do."""
    fleet = Fleet(3, 2, OLDEST)
    fleet.write("c1", "/root/init.yaml", json.dumps(fleet.cluster))
    for phase in PHASES:
        fleet.run("init", "phase", *phase.split(), "--config=/root/init.yaml", on="c1").check()
    fleet.run(*APPLY).check()
    for name in ("w1", "w2"):
        fleet.start_pod(f"web-{name}", name)
    fleet.cluster["kubernetesVersion"] = NEWEST
    return fleet


def steps_of(run, machine):
    return [each.partition(": ")[2] for each in run.actions() if each.startswith(machine) and "upgrade" in each]


def runtimes(fleet):
    return {node["status"]["nodeInfo"]["containerRuntimeVersion"] for node in fleet.nodes().values()}


def set_runtime(fleet, version):
    for name in fleet.names:
        fleet.request(do="runtime", on=name, version=version)


def append(fleet, machine, path, text):
    fleet.write(machine, path, (fleet.read(machine, path) or "") + text)


class Path(FleetTest):
    start = staticmethod(old_fleet)

    def servers(self):
        return {
            re.sub(".*:", "", each["pods"]["kube-apiserver"]) for each in self.fleet.machines().values() if each["pods"]
        }

    def backups(self):
        written = re.findall(r"/var/lib/kcluster/upgrade/before-\w+\.tar\b", " ".join(self.fleet.changes()["c1"]))
        return {path: self.fleet.read("c1", path) is not None for path in sorted(set(written))}

    def test_control_planes_take_every_minor_and_kubelets_every_third(self):
        self.fleet.file["intermediateVersions"] = ["v1.32.3", "v1.33.4"]
        run = self.fleet.run(*APPLY).check()
        self.assertEqual(broken_laws(run), [])
        self.assertEqual(
            [re.search(r"v?\d[\d.]+", step)[0] for step in steps_of(run, "c2")],
            "v1.30.14 v1.31.14 v1.32.3 v1.32.3 v1.33.4 3.5.32 v1.34.12 v1.35.12 v1.35.12 v1.36.8 3.6.11".split()
            + [NEWEST, NEWEST],
        )
        drains = [f"drain, upgrade the kubelet to {version}" for version in ("v1.32.3", "v1.35.12", NEWEST)]
        self.assertEqual(steps_of(run, "w1"), drains)
        self.assertEqual((versions(self.fleet), leftovers(self.fleet)), ({NEWEST}, []))
        self.assertNotRegex(self.fleet.read("w1", "/var/lib/kubelet/kubeadm-flags.env"), "pod-infra|runtime-endpoint")
        self.assertIn("no changes", self.fleet.run(*APPLY).check().out)

    @long
    def test_after_a_fault_at_any_step_a_second_run_finishes(self):
        with self.fleet.scenario():
            calls = [call for call in changing_calls(self.fleet.run(*APPLY)) if call[1].startswith("step")]
        calls = sorted(call for call in calls if call[0] not in ("c3", "w2"))
        draw = random.Random(SEED)  # each fault costs eight upgrades, so a step gets only one of the two kinds
        faults = [draw.choice([kill_driver(call), lose_machine(call, call[0])]) for call in calls]
        for fault in faults:
            with naming(fault), self.fleet.scenario():
                first = self.fleet.run(*APPLY, fault=fault)
                self.assertEqual((first.struck, broken_laws(first)), (True, []))
                self.fleet.power(fault["call"][0], "on")
                self.assertEqual(broken_laws(self.fleet.run(*APPLY).check()), [])
                self.assertEqual((versions(self.fleet), leftovers(self.fleet)), ({NEWEST}, []))

    @slow
    def test_a_failure_stops_at_the_last_good_version_and_the_first_backup_outlasts_the_path(self):
        phase = {"apiVersion": "kcluster.dev/v1alpha1", "kind": "Phase", "name": "probe", "command": ["upgrade apply"]}
        self.fleet.write("c1", "/etc/kcluster/phases.d/a.yaml", json.dumps(phase | {"after": "addon", "run": "probe"}))
        self.fleet.request(do="script", text="probe", exit=0, output="", times=7)
        self.fleet.fail_program("probe", times=1)
        self.assertNotEqual(self.fleet.run(*APPLY).exit, 0)
        self.assertEqual(self.servers(), {"v1.36.8"})
        self.fleet.run(*APPLY).check()
        self.assertEqual(list(self.backups().values()), [True] + [False] * 5 + [True] * 3)
        self.fleet.cluster["kubernetesVersion"] = "v1.37.4"
        self.fleet.run(*APPLY).check()
        self.assertEqual(sum(self.backups().values()), 3)

    @slow
    def test_a_rollback_undoes_the_last_step_and_kubeadm_can_read_what_is_stored(self):
        self.fleet.cluster["kubernetesVersion"] = "v1.31.4"
        self.fleet.run(*APPLY).check()
        self.assertIn("v1beta4", self.fleet.api(STORED)["data"]["ClusterConfiguration"])
        said = self.fleet.run("upgrade", "rollback", "--yes").check().said()
        self.assertIn(f"has left kube-proxy {OLDEST}", said)
        self.fleet.cluster["kubernetesVersion"] = "v1.30.14"
        self.fleet.run(*APPLY).check()
        self.assertEqual(versions(self.fleet), {"v1.30.14"})
        self.fleet.run("encryption", "enable").check()
        stored = self.fleet.api(STORED)["data"]["ClusterConfiguration"]
        self.assertRegex(stored, "(?s)\n    encryption-provider-config: /.*kubeadm.k8s.io/v1beta3")

    @slow
    def test_settings_that_a_later_version_lacks_are_refused_and_their_removal_comes_first(self):
        self.fleet.cluster["apiServer"] = {"extraArgs": [{"name": "feature-gates", "value": "SidecarContainers=true"}]}
        self.assertIn("SidecarContainers was removed in v1.37", self.refused(*APPLY))
        self.fleet.cluster["kubernetesVersion"] = OLDEST
        self.fleet.run(*APPLY).check()
        del self.fleet.cluster["apiServer"]
        self.fleet.cluster["kubernetesVersion"] = NEWEST
        self.fleet.run(*APPLY).check()

    def test_deprecated_flags_and_admission_plugins_that_a_later_version_lacks_are_refused(self):
        flags = {"cloud-provider": "external", "enable-admission-plugins": "NodeRestriction,SecurityContextDeny"}
        self.fleet.cluster["apiServer"] = {"extraArgs": [{"name": name, "value": flags[name]} for name in flags]}
        self.assertRegex(self.refused(*APPLY), "(?s)no flag --cloud-provider since v1.33.*SecurityContextDeny was")

    def test_so_is_an_api_version_in_the_runtime_config(self):
        flag = {"name": "runtime-config", "value": "api/alpha=false,networking.k8s.io/v1alpha1=true"}
        self.fleet.cluster["apiServer"] = {"extraArgs": [flag]}
        self.assertRegex(self.refused(*APPLY), "(?s)networking.k8s.io/v1alpha1 was removed in v1.34.*runtime-config")

    def test_volumes_that_a_later_kubelet_cannot_mount_are_refused(self):
        for name, phase in (("orders", "Bound"), ("unused", "Released")):
            volume = {"metadata": {"name": name}, "spec": {"rbd": {"image": name}}, "status": {"phase": phase}}
            self.fleet.api("/api/v1/persistentvolumes", "POST", volume)
        for name, phase in (("site", "Running"), ("unused", "Succeeded")):
            pod = {"metadata": {"name": name, "namespace": "default"}, "spec": {"volumes": [{"gitRepo": {}}]}}
            self.fleet.api("/api/v1/namespaces/default/pods", "POST", pod | {"status": {"phase": phase}})
        refusal = self.refused(*APPLY)
        self.assertRegex(refusal, "(?s)gitRepo volumes: pod default/site.*rbd volumes: PersistentVolume orders")
        self.assertNotIn("unused", refusal)
        self.fleet.cluster["kubernetesVersion"] = "v1.30.3"
        self.fleet.run(*APPLY, "--dry-run").check()

    def test_a_pinned_etcd_that_is_too_old_is_refused(self):
        self.fleet.cluster["etcd"] = {"local": {"imageTag": "3.5.16-0"}}
        self.assertIn("3.5.16-0 is too old for Kubernetes v1.37", self.refused(*APPLY))

    def test_etcds_patch_step_has_a_tag_of_the_form_that_it_runs(self):
        path = "/etc/kubernetes/manifests/etcd.yaml"
        for name in ("c1", "c2", "c3"):
            text = self.fleet.read(name, path)
            self.fleet.write(name, path, re.sub(r"\S*/etcd:(\S+)-0", r"gcr.io/etcd-development/etcd:v\1", text))
            for _ in range(2):  # one member at a time
                self.fleet.wait(30)
        self.assertIn("upgrade etcd to v3.5.32 first", self.fleet.run(*APPLY, "--dry-run").check().out)
        self.assertIn('"v3.5.32"', self.fleet.run("upgrade", "plan", NEWEST, "-o", "json", on="c1").out)

    def test_a_workers_own_flags_and_cgroups_are_checked_before_the_first_step(self):
        self.fleet.write("w1", "/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--keep-terminated-pod-volumes=true\n")
        self.fleet.write("w2", "/proc/mounts", "cgroup /sys/fs/cgroup/memory cgroup rw 0 0\n")
        self.assertRegex(self.refused(*APPLY), "(?s)w1: .*no flag --keep-terminated.*w2: .*uses cgroup v1")
        self.fleet.write("w1", "/etc/default/kubelet", "")
        self.fleet.file["kubelet"] = [{"machines": ["w2"], "settings": {"failCgroupV1": False}}]
        self.fleet.run(*APPLY, "--dry-run").check()

    def test_a_calico_that_is_too_old_is_refused_and_for_one_step_is_named(self):
        pod = {"spec": {"containers": [{"name": "calico-node", "image": "docker.io/calico/node:v3.27.3"}]}}
        calico = {"metadata": {"name": "calico-node"}, "spec": {"template": pod}}
        self.fleet.api("/apis/apps/v1/namespaces/kube-system/daemonsets", "POST", calico)
        self.assertRegex(
            self.refused(*APPLY),
            "(?s)Calico v3.27.3 is only tested up to Kubernetes v1.29.*`podNetwork: calico:v3.29.7`.*stop at v1.32",
        )
        self.fleet.cluster["kubernetesVersion"] = "v1.30.3"
        self.assertIn("Calico v3.27.3", " ".join(self.fleet.run(*APPLY, "--dry-run").check().events("warning")))

    def test_a_missing_package_is_refused_by_the_dry_run(self):
        self.fleet.fail_program("w2: bash ./input v1.35.12")
        self.assertIn("w2: exit code 1", self.refused(*APPLY, "--dry-run"))

    @slow
    def test_so_is_that_of_a_single_step_and_of_its_rollback(self):
        self.fleet.cluster["kubernetesVersion"] = "v1.30.3"
        self.fleet.fail_program("w2: bash ./input v1.30.3", times=1)
        self.assertIn("w2: exit code 1", self.refused(*APPLY, "--dry-run"))
        self.fleet.run(*APPLY).check()
        self.fleet.fail_program(f"w1: bash ./input {OLDEST}")
        self.assertIn("w1: exit code 1", self.refused("upgrade", "rollback", "--dry-run"))

    @slow
    def test_a_system_that_apply_would_not_set_up_is_upgraded(self):
        self.fleet.fail_program("w1: bash -c . ./input && require_system", output="this is ubuntu 20.04")
        self.fleet.cluster["kubernetesVersion"] = "v1.31.4"
        self.fleet.run(*APPLY).check()
        self.assertEqual(versions(self.fleet), {"v1.31.4"})

    def test_a_download_that_fails_on_a_worker_ends_the_run_before_the_first_step(self):
        self.fleet.fail_program("w2: bash /var/cache/kcluster/setup-kubetools.sh v1.35.12")
        self.assertNotEqual(self.fleet.run(*APPLY).exit, 0)
        self.assertEqual(versions(self.fleet), {OLDEST})

    def test_without_packages_it_goes_one_minor_at_a_time(self):
        self.fleet.file["install"] = "nothing"
        self.assertRegex(self.refused(*APPLY), "(?s)skips a minor version.*apply v1.30 first")

    @slow
    def test_a_kubelets_own_settings_stay_and_the_plan_names_what_cannot(self):
        append(self.fleet, "w1", KUBELET_CONFIG, "maxPods: 250\nfeatureGates: {SidecarContainers: true}\n")
        warnings = self.fleet.run(*APPLY, "--dry-run").check().events("warning")
        self.assertRegex(" ".join(warnings), "w1: the upgrade does not keep kubelet featureGates.SidecarContainers")
        self.fleet.run(*APPLY).check()
        self.assertIn("maxPods: 250", self.fleet.read("w1", KUBELET_CONFIG))
        self.assertNotIn("SidecarContainers", self.fleet.read("w1", KUBELET_CONFIG))

    def test_upgrade_plan_shows_the_path_on_a_node(self):
        (target,) = json.loads(self.fleet.run("upgrade", "plan", NEWEST, "-o", "json", on="c1").check().out)["targets"]
        self.assertEqual(
            [step["version"] for step in target["path"] if step["kubelets"]], ["v1.32.13", "v1.35.12", NEWEST]
        )
        self.assertEqual([step["etcdFirst"] for step in target["path"] if step["etcdFirst"]], ["3.5.32-0", "3.6.11-0"])

    @slow
    def test_cri_o_follows_each_kubelet_there_and_back(self):
        set_runtime(self.fleet, "cri-o://1.29.1")
        self.fleet.cluster["kubernetesVersion"] = NEW
        steps = steps_of(self.fleet.run(*APPLY).check(), "w1")
        self.assertEqual([step[-4:] for step in steps if "drain" in step], ["1.32", "1.35", "1.36"])
        self.assertEqual(runtimes(self.fleet), {"cri-o://1.36.1"})
        self.fleet.run("upgrade", "rollback", "--yes").check()
        self.assertEqual(runtimes(self.fleet), {"cri-o://1.35.1"})


class NewClusters(FleetTest):
    start = staticmethod(blank_fleet)

    def test_an_ended_version_is_refused(self):
        self.fleet.cluster["kubernetesVersion"] = "v1.33.4"
        self.assertIn("not supported for a new cluster", self.refused(*APPLY))
        self.assertIn("from v1.34 to", self.refused("init", "--kubernetes-version=v1.33.4", on="c1"))


class PatchesWithoutDrains(FleetTest):
    @slow
    def test_only_the_other_containers_that_restart_with_the_control_plane_are_named(self):
        self.fleet.request(do="set", on="w1", has_operator=True)
        self.fleet.file["drainForPatches"] = False
        self.fleet.cluster["kubernetesVersion"] = "v1.35.5"
        run = self.fleet.run(*APPLY)
        self.assertEqual((run.exit, [each for each in run.incidents if "got another kubelet" not in each]), (0, []))
        named = {each for each in run.events("warning") if "stopped or restarted" in each}
        during = "w1: these containers have stopped or restarted during the control plane's upgrade"
        self.assertEqual(named, {f"{during}: operator/operator/operator"})


class Runtimes(FleetTest):
    def setUp(self):
        super().setUp()
        set_runtime(self.fleet, "containerd://1.6.20~ds1")

    @slow
    def test_containerd_stays_unless_the_file_asks(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.run(*APPLY).check()
        self.assertEqual(runtimes(self.fleet), {"containerd://1.6.20~ds1"})
        self.fleet.file["containerdVersion"] = "2"
        self.assertIn("w1: drain, upgrade containerd to 2.0 or newer", self.fleet.run(*APPLY).check().actions())
        self.assertEqual((runtimes(self.fleet), leftovers(self.fleet)), ({"containerd://2.0.1"}, []))
        self.assertIn("no changes", self.fleet.run(*APPLY).check().out)

    def test_the_upgrade_to_v1_38_leaves_containerd_1_alone(self):
        self.fleet.cluster["kubernetesVersion"] = "v1.38.0-rc.0"
        self.fleet.file["install"] = "packages"
        programs = " ".join(self.fleet.run(*APPLY, "--dry-run").programs)
        self.assertIn("./input v1.38.0-rc.0 --check", programs)
        self.assertNotIn("./input containerd", programs)

    @slow
    def test_one_that_the_kubelet_does_not_report_is_reverted_before_the_kubelet_changes(self):
        self.fleet.file["containerdVersion"] = "2.2"
        self.fleet.cluster["kubernetesVersion"] = NEW
        script = "c1: bash /var/cache/kcluster/upgrade-runtime.sh containerd 2.2"
        self.fleet.request(do="script", text=script, exit=0, output="", times=3)
        run = self.fleet.run(*APPLY)
        self.assertIn("the previous containerd runs again", run.error)
        self.assertEqual(run.programs[-1], f"{script} --revert")
        self.assertEqual(self.fleet.nodes()["c1"]["status"]["nodeInfo"]["kubeletVersion"], OLD)

    def test_invalid_versions_in_the_file_are_refused(self):
        self.fleet.file |= {"containerdVersion": "new", "intermediateVersions": ["v1.33.1", "v1.33.2", "v1.20.0"]}
        self.assertRegex(self.refused(*APPLY), "(?s)containerdVersion.*v1.33 is listed twice.*v1.20.0")


class OneStepWithEtcdFirst(unittest.TestCase):
    def test_only_the_plan_by_hand_takes_that_for_an_obstacle(self):
        fleet = Fleet(3, 0, NEW)
        self.addCleanup(fleet.close)
        fleet.run(*APPLY).check()
        self.assertRegex(fleet.run("upgrade", "plan", NEWEST).check().out, rf"{NEWEST} +3\.6\.11-0")
        by_hand = fleet.run("upgrade", "plan", NEWEST, on="c1")
        self.assertEqual((by_hand.exit, "--etcd-image-tag 3.6.11-0" in by_hand.out), (2, True), by_hand.out)

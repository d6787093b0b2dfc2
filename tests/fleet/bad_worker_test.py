"""What a worker or its kubelet says or writes decides only what happens to that worker."""

import io
import json
import random
import re
import tarfile
import unittest
from collections import Counter

from extent import ALL
from fleet.cases import BACKUP, CASES, CONTROL_PLANES, MARKER, RESTORE, Case, back_up_and_write, membership
from fleet.laws import UNPLANNED
from fleet.laws_test import SEED, naming
from fleet.simulation import APPLY, NEW, OLD, FleetTest, blank_fleet, kill_driver

PRUNE = (*APPLY, "--prune")
JOURNAL = "/var/lib/kcluster/etcd-restore/recovery.json"
RECORDS = "/api/v1/namespaces/kube-system/configmaps/kcluster-machines"
QUARANTINE = {"key": "quarantine", "effect": "NoSchedule"}
RESTRICTED = "node-restriction.kubernetes.io/zone"
KUBELET_CONF = "/etc/kubernetes/kubelet.conf"
POLICY = "/etc/site/audit.yaml"
LIES_EACH = 25 if ALL else 2


def tar_with(path):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        archive.addfile(tarfile.TarInfo(path.lstrip("/")))
    return packed.getvalue().decode()


def at_address(address):
    return {"status": {"addresses": [{"type": "InternalIP", "address": address}]}}


def annotated(key, value):
    return {"metadata": {"annotations": {f"kcluster/{key}": json.dumps(value)}}}


def journal(**fields):
    """Of a restore that w1 leads."""
    spec = {"kind": "kcluster-etcd-restore", "version": 1, "id": "20990101T000000Z", "snapshot": "0" * 64}
    spec |= {"members": "w1=https://10.0.1.4:2380", "token": "kcluster-" + "0" * 32, "bump": 0}
    own = {"kind": "kcluster-recovery", "version": 1, "asked": BACKUP, "backup": BACKUP, "spec": spec}
    return json.dumps(own | {"machines": ["w1"], "stage": "nodes"} | fields)


class BadWorkerTest(FleetTest):
    def change_node(self, name, change):
        node = self.fleet.nodes()[name]
        change(node)
        self.fleet.api(f"/api/v1/nodes/{name}", "PUT", node)

    def mark_by_hand(self, name):
        def change(node):
            node["metadata"]["labels"] |= {RESTRICTED: "low", "disk": "ssd"}
            node["spec"]["taints"] = [QUARANTINE]

        self.change_node(name, change)

    def marks(self, name):
        node = self.fleet.nodes()[name]
        return set(node["metadata"]["labels"]) - {"kubernetes.io/hostname"}, node["spec"].get("taints", [])


class Removal(BadWorkerTest):
    def test_a_worker_that_was_reinstalled_as_a_control_plane_keeps_its_new_etcd_member(self):
        self.fleet.reinstall("w2", "c4", "control-plane")
        run = self.fleet.run(*PRUNE).check()
        self.assertEqual(membership(self.fleet), (["c1", "c2", "c3", "c4", "w1"], ["c1", "c2", "c3", "c4"]))
        self.assertIn("w2: drain, remove the node; no reset, because c4 has its address now", run.actions())

    def test_a_worker_that_claims_a_control_planes_address_does_not_take_its_member_along(self):
        self.fleet.report("w2", at_address(self.fleet.spec("c2")["address"]))
        self.fleet.run("node", "remove", "w2", on="c1").check()
        self.assertEqual(membership(self.fleet), (["c1", "c2", "c3", "w1"], ["c1", "c2", "c3"]))

    def test_the_plan_names_the_etcd_member_that_goes_with_a_node(self):
        self.fleet.drop("c3")
        self.assertIn("control plane and its etcd member c3, reset", self.fleet.run(*PRUNE, "--dry-run").out)

    def test_nothing_is_removed_if_the_plan_cannot_list_etcds_members(self):
        self.fleet.drop("c3")
        self.fleet.request(do="remove", on="c1", path="/etc/kubernetes/pki/etcd/ca.crt")
        self.assertRegex(self.refused(*PRUNE), "(?s)c1: .*etcd")

    def test_a_node_is_reset_where_the_file_had_it_and_not_where_its_kubelet_says(self):
        self.fleet.report("w2", at_address("10.9.9.9"))
        self.fleet.drop("w2")
        run = self.fleet.run(*PRUNE).check()
        self.assertNotIn("10.9.9.9", dict(run.logins))
        self.assertIsNone(self.fleet.read("w2", KUBELET_CONF))
        self.assertNotIn("w2", self.fleet.api(RECORDS)["data"])

    def test_without_a_record_the_kubelets_address_needs_a_known_host_key(self):
        self.fleet.api(RECORDS, "DELETE")
        self.fleet.report("w2", at_address("10.9.9.9"))
        self.fleet.drop("w2")
        run = self.fleet.run(*PRUNE, "--accept-new-host-keys").check()
        self.assertEqual([host for host, needs_known_key in run.logins if needs_known_key], ["10.9.9.9"])

    def test_a_left_over_worker_does_not_vouch_for_a_node_of_another_cluster(self):
        for name in ("w1", "w2"):
            self.fleet.power(name, "off")
        self.fleet.run("reset", "--yes")
        for name in ("w1", "w2"):
            self.fleet.power(name, "on")
        self.fleet.write("w2", KUBELET_CONF, self.fleet.read("w2", KUBELET_CONF).replace("10.0.0.100", "10.9.9.9"))
        self.assertIn("w2: it is node w2 of another cluster", self.refused("reset", "--yes"))


class Facts(BadWorkerTest):
    def test_a_workers_restore_journal_neither_stops_apply_nor_leads_a_restore(self):
        back_up_and_write(self.fleet)
        for text in (journal(), journal(rehearsal="workloads-held", stage="done"), "damaged"):
            with self.subTest(text), self.fleet.scenario():
                self.fleet.write("w1", JOURNAL, text)
                self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])
                run = self.fleet.run(*RESTORE)
                self.assertEqual(run.exit, 0, run.error)
                self.assertIsNone(self.fleet.api(MARKER))

    def test_the_same_journal_on_a_control_plane_does_stop_apply(self):
        self.fleet.write("c2", JOURNAL, journal())
        self.assertIn(f"the restore of {BACKUP} was interrupted", self.refused(*APPLY))

    def test_a_workers_unfinished_upgrade_holds_back_only_its_own_files(self):
        self.fleet.file["files"] = [{"path": "/etc/motd", "content": "hello"}]
        self.fleet.run(*APPLY, lies={"machine": "w1", "facts": {"unfinished": "upgrade node"}}).check()
        self.assertEqual([name for name in self.fleet.names if not self.fleet.read(name, "/etc/motd")], ["w1"])

    def test_a_worker_cannot_write_the_history_of_the_whole_cluster(self):
        entries = [each for each in self.fleet.changes()["c1"] if "/history/" in each]
        name = next(each for each in entries if "apply -f" in (self.fleet.read("c1", each) or ""))
        self.fleet.write("w1", name, self.fleet.read("c1", name).replace("apply -f", "forged -f"))
        self.assertIn("forged", self.fleet.run("history", on="w1").check().out)
        self.assertNotIn("forged", self.fleet.run("history").check().out)

    def test_a_worker_gets_no_token_by_saying_that_its_join_is_unfinished(self):
        run = self.fleet.run(*APPLY, lies={"machine": "w1", "facts": {"unfinished": "join"}})
        self.assertEqual(run.actions(), [])
        self.assertIn("--replace w1", run.error)

    def test_nor_does_one_of_which_apply_has_no_record(self):
        self.fleet.api("/api/v1/namespaces/kube-system/configmaps/kcluster-machines", "DELETE")
        run = self.fleet.run(*APPLY, lies={"machine": "w1", "facts": {"unfinished": "join"}})
        self.assertEqual(run.actions(), [])
        self.assertRegex(run.error, "(?s)no record of that join.*--replace w1")

    def test_a_join_is_on_record_until_it_has_finished(self):
        joins = "/api/v1/namespaces/kube-system/configmaps/kcluster-joins"
        self.fleet.add("w3", "worker")
        self.fleet.run(*APPLY, fault=kill_driver(["w3", "step join as a worker", 1]))
        self.assertEqual(list(self.fleet.api(joins)["data"]), ["w3"])
        run = self.fleet.run(*APPLY, lies={"machine": "w3", "facts": {"unfinished": "join"}})
        self.assertIn("w3: join as a worker", run.actions())
        self.fleet.run(*APPLY).check()
        self.assertIsNone(self.fleet.api(joins))

    def test_a_printed_file_has_the_recorded_address_and_not_the_kubelets(self):
        self.fleet.report("w1", {"status": {"addresses": [{"type": "InternalIP", "address": "10.9.9.9"}]}})
        printed = self.fleet.run("config", "print", "machines", on="c1").check()
        self.assertIn("address: 10.0.1.4", printed.out)
        self.assertNotIn("address: 10.9.9.9", printed.out)
        self.assertIn("the kubelet of w1 reports 10.9.9.9", printed.out)
        self.assertIn("see the comments", printed.err)


class NewCluster(FleetTest):
    start = staticmethod(blank_fleet)

    def test_only_a_control_planes_networks_can_rule_out_a_pod_range(self):
        pool = {"name": "CALICO_IPV4POOL_CIDR", "value": "172.20.0.0/16"}
        agent = {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "calico-node"}}
        agent["spec"] = {"template": {"spec": {"containers": [{"name": "calico-node", "env": [pool]}]}}}
        self.fleet.write("laptop", "/root/network.yaml", json.dumps(agent))
        self.fleet.file["podNetwork"] = "/root/network.yaml"
        for name, is_refused in (("c2", True), ("w1", False)):
            lies = {"machine": name, "facts": {"networks": ["172.20.0.0/24"]}}
            run = self.fleet.run(*APPLY, "--dry-run", lies=lies)
            self.assertEqual((run.exit != 0, "overlaps" in run.error), (is_refused, is_refused), run.error)


class Archive(FleetTest):
    def test_an_archive_with_a_file_that_was_not_asked_for_is_unpacked_nowhere(self):
        for name in CONTROL_PLANES:
            self.fleet.write(name, POLICY, "{}")
        self.fleet.cluster["apiServer"] = {"extraArgs": [{"name": "audit-policy-file", "value": POLICY}]}
        self.fleet.run(*APPLY).check()
        back_up_and_write(self.fleet)
        self.fleet.reinstall("c3", "c4", "control-plane")
        for path, is_unpacked in ((POLICY, True), ("/etc/cron.d/job", False)):
            with self.subTest(path), self.fleet.scenario():
                self.fleet.request(do="script", text="tar --create", exit=0, output=tar_with(path), times=1)
                run = self.fleet.run(*RESTORE)
                self.assertEqual(any("tar --extract" in each for each in run.programs), is_unpacked, run.error)
                self.assertEqual("not one of the requested files" in run.error, not is_unpacked)


class Marks(BadWorkerTest):
    FORGED = annotated("applied", {"labels": {RESTRICTED: "low", "disk": "ssd"}, "taints": [QUARANTINE]})

    def test_a_kubelet_cannot_shed_a_taint_or_a_label_by_its_annotation(self):
        self.mark_by_hand("w1")
        self.fleet.report("w1", self.FORGED)
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])
        self.assertEqual(self.marks("w1"), ({RESTRICTED, "disk"}, [QUARANTINE]))
        self.assertNotIn("quarantine", self.fleet.run("config", "print", "machines", on="c1").check().out)

    def test_an_earlier_releases_annotation_removes_only_what_the_kubelet_could_remove_itself(self):
        self.fleet.api(RECORDS, "DELETE")
        self.mark_by_hand("w1")
        self.fleet.report("w1", self.FORGED)
        run = self.fleet.run(*APPLY).check()
        self.assertEqual(run.actions(), ["w1: set labels and taints; remove label disk"])
        self.assertEqual(self.marks("w1"), ({RESTRICTED}, [QUARANTINE]))
        self.assertIn(f"it keeps its label {RESTRICTED}, taint quarantine:NoSchedule", run.said())

    def test_what_an_earlier_release_applied_is_recorded_and_later_leaves_with_its_line(self):
        self.fleet.api(RECORDS, "DELETE")
        self.mark_by_hand("w1")
        self.fleet.report("w1", self.FORGED)
        self.fleet.spec("w1").update(labels={RESTRICTED: "low", "disk": "ssd"}, taints=[QUARANTINE])
        self.assertIn("quarantine", self.fleet.run("config", "print", "machines", on="c1").check().out)
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])
        self.fleet.spec("w1").update(labels={"disk": "ssd"}, taints=None)
        self.assertEqual(
            self.fleet.run(*APPLY).check().actions(),
            [f"w1: set labels and taints; remove label {RESTRICTED}, taint quarantine:NoSchedule"],
        )
        self.assertEqual(self.marks("w1"), ({"disk"}, []))

    def test_a_label_that_an_interrupted_run_has_set_leaves_with_its_line(self):
        self.fleet.spec("w1")["labels"] = {"disk": "ssd"}
        # The first such request records the file.
        self.assertTrue(self.fleet.run(*APPLY, fault=kill_driver(["c1", "api PUT configmaps", 2])).struck)
        self.assertEqual(self.marks("w1"), ({"disk"}, []))
        del self.fleet.spec("w1")["labels"]
        self.fleet.run(*APPLY).check()
        self.assertEqual(self.marks("w1"), (set(), []))


ESCAPE = "\x1b]0;owned\x07\x9b2J"
VALUES = [
    None,
    True,
    False,
    -1,
    2**63 - 1,
    1e300,
    "",
    "c1",
    "10.0.1.1",
    NEW,
    "v1.0.0",
    "/etc",
    ESCAPE,
    [],
    [[]],
    ["c2"],
    {},
]
ABOUT_THE_CLUSTER = {
    "recovery": [journal(), journal(rehearsal="workloads-held"), journal(machines=["w1", "c1"]), "damaged"],
    "unfinished": ["upgrade apply", "upgrade etcd"],
    "upgrade_target": [NEW, "v1.37.0"],
    "etcd_image": ["registry.k8s.io/etcd:3.5.0-0"],
    "etcd_member": ["c1=https://10.0.1.4:2380"],
    "initial_control_planes": [["w1=10.0.1.4", "c9=10.0.1.9", "c2=10.0.1.2"], ["c2=10.0.1.2", "c3=10.0.1.3"]],
    "changing_cas": [["sha256:00"]],
    "networks": [["0.0.0.0/1"]],
    "restore": ["20990101T000000Z"],
    "owes_backup": [True],
}
FACTS = ABOUT_THE_CLUSTER | {
    "unfinished": ["init", "join", "drain", "upgrade node"],
    "control_plane": [OLD, "v1.30.0"],
    "node": ["", "c1"],
    "server": ["https://10.9.9.9:6443", ESCAPE],
    "kubelet": ["v1.20.0", "v1.99.0", ESCAPE],
    "balanced_servers": [["10.9.9.9:6443"]],
}
FILES = [
    (JOURNAL, journal()),
    (JOURNAL, "[" * 100000),
    ("/var/lib/kcluster/ca-rotation/worker.json", "{}"),
    ("/var/lib/kcluster/join.json", '{"wishes": {}, "finished": false}'),
    ("/var/lib/kcluster/backup-due", ""),
    ("/var/lib/kcluster/history/1.json", json.dumps({"command": ESCAPE})),
]
REPORTS = [
    at_address("10.0.1.2"),
    at_address("10.0.0.100"),
    at_address("255.255.255.255"),
    {"status": {"nodeInfo": {"kubeletVersion": "v1.20.0"}}},
    {"status": {"nodeInfo": {"kubeletVersion": ESCAPE, "containerRuntimeVersion": ESCAPE}}},
    {"status": {"conditions": [{"type": "Ready", "status": "False", "message": ESCAPE}]}},
    Marks.FORGED,
    annotated("ready-before-maintenance", {"Deployment/../x": 9, "ReplicaSet/default/web": 99}),
    annotated("cordoned-for-maintenance", True),
    annotated("previous-settings", "x"),
    annotated("ca-rotation", "drop"),
    annotated("vrrp-address", "10.0.1.4"),
]
READING = {
    "idle": APPLY,
    "status": ("status",),
    "doctor": ("doctor",),
    "history": ("history",),
    "verdict": ("status", "--exit-code"),
    "audit": ("audit",),
    "config_diff": ("config", "diff"),
    "upgrade_plan": ("upgrade", "plan", NEW),
    "expiration": ("certs", "check-expiration"),
}
EVERY_CASE = CASES | {name: Case(words, membership) for name, words in READING.items()}
del EVERY_CASE["from_member"]  # it passes through a single member, which its end does not show
EVERY_CASE["own_removal"] = Case(PRUNE, membership, prepare=lambda fleet: fleet.drop("w1"))

# Journals and the history. They differ between honest runs too, by which control plane is faster.
BOOKKEEPING = "/var/lib/kcluster/"


def without_ids(text):
    return re.sub(r"\d{8}T\d{6}[\w.]*|[0-9a-f]{8,}|\d{4}-\d\d-\d\d[\w:.-]*|\d{4,}", "#", text)


class AtRandom:
    """What w1's lies do to the others must be a part of what the honest run does."""

    def effects(self, fleet, lies=None):
        others = [name for name in (*fleet.names, "laptop") if name != "w1"]
        before = {name: Counter(fleet.request(do="changes", on=name)) for name in others}
        members = self.members(fleet)
        run = fleet.run(*self.case.words, lies=lies)
        effects = {
            action for action in run.actions() if not action.startswith("w1: ") and not action.endswith(UNPLANNED)
        }
        for name in others:
            changed = Counter(fleet.request(do="changes", on=name)) - before[name]
            effects |= {f"{name}: {each}" for each in changed if not each.startswith(BOOKKEEPING)}
        if now := self.members(fleet):
            effects |= {f"etcd's member {name}" for name in members ^ now}
        return run, set(map(without_ids, effects))

    def removes_w1(self, fleet):
        return all(each["name"] != "w1" for each in fleet.file["machines"])

    def members(self, fleet):
        return {name for machine in fleet.machines().values() for name in machine.get("members", [])}

    def tell_lies(self, fleet, draw):
        facts = {key: draw.choice(FACTS[key]) for key in draw.sample(sorted(FACTS), draw.randrange(4))}
        files, reports = draw.sample(FILES, draw.randrange(2)), draw.sample(REPORTS, draw.randrange(2))
        for path, text in files:
            fleet.write("w1", path, text)
        for patch in reports:
            fleet.report("w1", patch)
        lies = {"machine": "w1", "facts": facts, "share": draw.choice((0, 0.1, 0.5)), "seed": draw.randrange(2**31)}
        return lies | {"values": VALUES}, (lies, [path for path, _ in files], reports)

    def test_no_other_machine_changes_and_the_command_ends_with_a_verdict(self):
        draw = random.Random(f"{SEED} {type(self).__name__}")
        with self.case.start().scenario() as fleet:
            self.case.prepare(fleet)
            with fleet.scenario():
                honest_run, honest = self.effects(fleet)
            # What it says about the cluster does not even hold the command up.
            facts = {key: draw.choice(values) for key, values in ABOUT_THE_CLUSTER.items()}
            with fleet.scenario(), naming(facts):
                fleet.report("w1", at_address(f"10.0.1.{draw.choice((2, 3))}") if self.removes_w1(fleet) else {})
                run, effects = self.effects(fleet, {"machine": "w1", "facts": facts})
                self.assertEqual((run.error, effects), (honest_run.error, honest))
            for _ in range(LIES_EACH):
                with fleet.scenario():
                    lies, told = self.tell_lies(fleet, draw)
                    with naming(told):
                        run, effects = self.effects(fleet, lies)
                        self.assertEqual(effects - honest, set(), run.error)
                        self.assertEqual([each for each in run.incidents if not self.is_expected(each)], [])
                        self.assertTrue(run.out if run.exit == 0 else run.error)
                        self.assertNotRegex(run.out, "[\x1b\x07\x9b]")

    def is_expected(self, incident):
        """A worker that hides its kubelet's version ends up beside an API server of another one."""
        return bool(re.match(r"w1 |\w+ runs \S+ beside ", incident)) or (self.case.stops_etcd and "quorum" in incident)


globals().update(
    (title, type(title, (AtRandom, unittest.TestCase), {"case": case}))
    for name, case in EVERY_CASE.items()
    for title in [f"LiesDuring{name.title().replace('_', '')}"]
)

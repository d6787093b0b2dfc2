"""What the executor does for every command: order, refusals, cordons, locks, versions and the history."""

from extent import slow
from fleet.cases import BACKUP, CASES, back_up_and_write
from fleet.laws import leftovers
from fleet.simulation import APPLY, NEW, FleetTest, command, kill_driver, lose_machine, meanwhile

REBOOT = ("reboot", "--yes")
RENEW = ("certs", "renew", "all")
INSTALLED, PACKAGED = "/usr/local/bin/kcluster", "/usr/bin/kcluster"


def machines_of(run, summary):
    return [action.partition(":")[0] for action in run.actions() if summary in action]


class Order(FleetTest):
    def test_an_upgrade_takes_control_planes_one_by_one_then_kubelets_in_batches(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        run = self.fleet.run(*APPLY, "--batch=2").check()
        turns = [(each["machine"], each["event"]) for each in run.progress if "upgrade the" in each["text"]]
        one_by_one = [(name, event) for name in ("c1", "c2", "c3") for event in ("began", "ended")]
        self.assertEqual(turns[:12], one_by_one * 2)
        self.assertEqual({name for name, _ in turns[12:]}, {"w1", "w2"})

    def test_a_failure_in_a_rolling_stage_ends_the_run_uncordons_and_says_how_to_roll_back(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        for name in ("w1", "w2"):  # the downloads come first
            self.fleet.request(do="script", text=f"{name}: bash /var/cache", exit=0, output="", times=1)
        self.fleet.fail_program("w1: bash /var/cache")
        run = self.fleet.run(*APPLY)
        self.assertRegex(run.error, "(?s)w1: exit code 1.*kcluster upgrade rollback")
        self.assertEqual(machines_of(run, "drain"), ["c1", "c2", "c3", "w1"])
        self.assertEqual(leftovers(self.fleet), ["w1 has kcluster/ready-before-maintenance"])  # web is still starting

    def test_a_worker_that_fails_to_join_holds_up_no_other(self):
        for name in ("w3", "w4"):
            self.fleet.add(name, "worker")
        run = self.fleet.run(*APPLY, fault=lose_machine(["w3", "install", 1], "w3"))
        self.assertEqual((run.exit, machines_of(run, "join")), (1, ["w4"]))

    def test_a_reset_takes_the_workers_first_and_the_first_control_plane_last(self):
        self.assertEqual(machines_of(self.fleet.run("reset", "--yes"), "reset")[2:], ["c3", "c2", "c1"])


class Refusals(FleetTest):
    def test_a_pod_without_a_controller_stops_a_rolling_change_before_its_first_step(self):
        self.fleet.start_pod("pet", "w2", owner=None)
        self.fleet.cluster["kubernetesVersion"] = NEW
        for words in (REBOOT, APPLY):
            self.assertRegex(self.refused(*words), "w2: .*default/pet")
        self.fleet.run(*REBOOT, "--force").check()

    def test_what_a_node_would_refuse_is_refused_by_the_dry_run(self):
        self.assertIn("there is no key to rotate", self.refused("encryption", "rotate", "--dry-run"))
        self.assertIn("nonsense", self.refused("certs", "renew", "nonsense", "--dry-run"))
        self.assertIn("no upgrade to roll back", self.refused("upgrade", "rollback", "--yes"))

    def test_a_restore_that_a_control_plane_would_refuse_is_refused_before_the_question(self):
        back_up_and_write(self.fleet)
        self.fleet.run("etcd", "restore", BACKUP, "--dry-run").check()
        manifest = "/etc/kubernetes/manifests/etcd.yaml"
        self.fleet.write("c2", manifest + ".orig", self.fleet.read("c2", manifest))
        for flags in (["--dry-run"], []):
            run = self.fleet.run("etcd", "restore", BACKUP, *flags)
            self.assertRegex(run.error, "(?s)nothing was changed.*c2: .*etcd.yaml.orig")
            self.assertEqual(run.actions(), [])

    def test_a_dry_run_of_a_command_on_one_control_plane_is_one_there(self):
        dry, real = (self.fleet.run("etcd", "defrag", *flags).check() for flags in (["--dry-run"], []))
        self.assertIn("would", dry.out)
        self.assertNotIn("would", real.out)
        self.assertEqual(self.fleet.run("history", on="c1").out.count("etcd defrag -f"), 1)

    def test_a_backup_and_a_defragmentation_do_without_a_control_plane_that_is_off(self):
        self.fleet.power("c1", "off")
        self.assertIn("c2", self.fleet.run("etcd", "backup", BACKUP, "--no-encrypt").check().out)
        self.assertEqual(self.fleet.run("etcd", "defrag").actions(), ["c2: defragment etcd's members"])

    def test_beside_another_command_a_backup_is_taken_and_a_defragmentation_is_refused(self):
        others = (command("etcd", "backup", BACKUP, "--no-encrypt", user="bo"), command("etcd", "defrag", user="bo"))
        backup, defrag = self.fleet.run(*APPLY, fault=meanwhile(["c1", "facts", 1], *others)).meanwhile
        self.assertEqual(backup["exit"], 0, backup["error"])
        self.assertIn("ana@laptop", defrag["error"])

    def test_without_an_answer_nothing_is_changed(self):
        for words in (("reboot",), ("reset",), ("certs", "rotate-ca", "all")):
            self.assertIn("aborted", self.refused(*words))

    @slow
    def test_a_machine_of_another_cluster_is_refused(self):
        self.fleet.add("w3", "worker")
        self.fleet.run("init", "--kubernetes-version", self.fleet.cluster["kubernetesVersion"], on="w3").check()
        for words in (APPLY, ("reset", "--yes")):
            self.assertIn("node w3 of another cluster", self.refused(*words))

    def test_a_worker_that_missed_a_reset_is_reset_later_unless_it_uses_another_api(self):
        self.fleet.run("reset", "--yes", fault=lose_machine(["w1", "lock", 1], "w1"))
        self.fleet.power("w1", "on")
        with self.fleet.scenario():
            self.fleet.cluster["controlPlaneEndpoint"] = "10.0.0.101:6443"
            self.assertIn("node w1 of another cluster", self.refused("reset", "--yes"))
        self.fleet.run("reset", "--yes").check()
        self.assertIsNone(self.fleet.read("w1", "/etc/kubernetes/kubelet.conf"))

    def test_a_restore_that_this_version_cannot_read_is_not_taken_for_none(self):
        self.fleet.write("c2", "/var/lib/kcluster/etcd-restore/recovery.json", '{"version": 2}')
        for words in (APPLY, REBOOT):
            self.assertIn("recovery.json", self.refused(*words))

    def test_half_way_through_replacing_leaked_keys_the_remedy_is_to_finish_that(self):
        self.fleet.run(*CASES["replace_keys"].words, fault=kill_driver(["w1", "write", 1]))
        refusal = self.refused(*APPLY)
        self.assertIn("finish that first: kcluster certs rotate-ca", refusal)
        self.assertNotIn("reset", refusal)


class Quorum(FleetTest):
    def test_once_a_control_plane_is_lost_no_other_stops_its_etcd(self):
        for name, call in (
            ("reboot", ["c1", "record", 1]),
            ("renew", ["c1", "record", 1]),
            ("reconfigure", ["c1", "record", 1]),
            ("upgrade", ["c1", "step upgrade the control plane to " + NEW, 1]),
        ):
            with self.fleet.scenario():
                CASES[name].prepare(self.fleet)
                run = self.fleet.run(*CASES[name].words, fault=lose_machine(call, "c3"))
                self.assertEqual((name, run.struck, run.exit != 0, run.incidents), (name, True, True, []))

    def test_no_control_plane_reboots_without_a_quorum_to_spare(self):
        self.fleet.request(do="remove", on="c3", path="/etc/kubernetes/manifests/etcd.yaml")
        run = self.fleet.run("reboot", "--yes")
        self.assertIn("etcd cannot restart now", run.error)
        self.assertEqual([name for name in self.fleet.names if self.fleet.machines()[name]["boots"]], [])


class Cordons(FleetTest):
    @slow
    def test_a_users_cordon_outlasts_every_drain(self):
        self.fleet.api("/api/v1/nodes/w1", "PATCH", {"spec": {"unschedulable": True}})
        self.fleet.cluster["kubernetesVersion"] = NEW
        for words in (REBOOT, APPLY, ("upgrade", "rollback", "--yes")):
            self.fleet.run(*words).check()
            self.assertEqual(leftovers(self.fleet), ["w1 is cordoned"])


class SeveralPeople(FleetTest):
    def test_a_run_keeps_out_another_run_and_changes_typed_on_a_node(self):
        others = (command(*RENEW, user="bo"), command(*RENEW, on="c2"), command("status", on="c1"))
        run = self.fleet.run(*RENEW, fault=meanwhile(["c1", "step renew the certificates", 1], *others)).check()
        second, typed, reading = run.meanwhile
        for refused in (second, typed):
            self.assertIn("ana@laptop (kcluster certs renew) has been working on", refused["error"])
        self.assertEqual(reading["exit"], 0)

    def test_the_history_says_who_ran_what_and_how_it_ended(self):
        self.fleet.run(*RENEW, user="bo").check()
        self.fleet.run("token", "create", on="c2", user="cy").check()
        self.fleet.fail_program("patch")
        self.fleet.run(*REBOOT, "--run=patch")
        rows = self.fleet.history_rows()
        expected = (
            "all .*apply -f +succeeded.* ana@laptop",
            "all .*certs renew -f +succeeded.* bo@laptop",
            "c2 .*token create +succeeded.* cy",
            "all .*reboot -f +failed +on c1 +ana@laptop",
        )
        for row, pattern in zip(rows, expected, strict=True):
            self.assertRegex(row, pattern)


class SeveralVersions(FleetTest):
    def test_a_newer_kcluster_is_only_replaced_on_request(self):
        self.fleet.write("w1", INSTALLED, "v99.0.0")
        for words in (APPLY, REBOOT, ("reset", "--yes")):
            self.assertRegex(self.refused(*words), r"(?s)w1: it has kcluster v99.0.0.*--allow-downgrade")
        self.assertIn("although the machine has v99.0.0", self.fleet.run(*APPLY, "--allow-downgrade").check().out)
        self.assertEqual(self.fleet.read("w1", INSTALLED), self.fleet.read("w2", INSTALLED))

    def test_builds_of_one_version_are_ordered_by_their_commits(self):
        version = self.fleet.read("w2", INSTALLED)
        self.fleet.write("w1", INSTALLED, f"{version} 2027-01-01T00:00:01Z")
        self.assertRegex(self.refused(*APPLY), r"(?s)w1: it has kcluster \S+ from a later commit.*--allow-downgrade")
        self.fleet.write("w1", INSTALLED, f"{version} 2026-12-31T23:59:59Z")
        self.fleet.run(*APPLY).check()
        self.assertEqual(self.fleet.read("w1", INSTALLED), version)

    def test_a_backup_and_a_defragmentation_respect_it_too(self):
        self.fleet.write("c1", INSTALLED, "v99.0.0")
        for words in (("etcd", "backup", BACKUP, "--no-encrypt"), ("etcd", "defrag")):
            self.assertRegex(self.refused(*words), r"(?s)c1: it has kcluster v99.0.0.*--allow-downgrade")
            self.fleet.run(*words, "--allow-downgrade").check()

    def test_the_packages_program_stays(self):
        self.fleet.add("w3", "worker")
        self.fleet.write("w3", PACKAGED, "v0.1.0")
        self.assertIn(f"{PACKAGED} belongs to its package", self.fleet.run(*APPLY).check().out)
        self.assertEqual(self.fleet.read("w3", PACKAGED), "v0.1.0")
        self.assertEqual(self.fleet.read("w3", INSTALLED), self.fleet.read("w2", INSTALLED))

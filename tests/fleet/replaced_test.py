"""A reinstalled control plane takes the place of the old one, in a cluster that people have edited."""

from fleet.reset_test import join_line
from fleet.simulation import APPLY, FleetTest

POLICY = "/etc/kubernetes/audit/policy.yaml"
REPLACE = (*APPLY, "--replace=c2")
TEXT = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n"


class Replaced(FleetTest):
    def name_policy(self):
        for name in ("c1", "c2", "c3"):
            self.fleet.write(name, POLICY, TEXT)
        directory = {"hostPath": "/etc/kubernetes/audit", "mountPath": "/audit", "pathType": "DirectoryOrCreate"}
        flags = {
            "audit-policy-file": "/audit/policy.yaml",
            "audit-log-path": "/audit/log",
            "oidc-username-prefix": "/other",
        }
        self.fleet.cluster["apiServer"] = {
            "extraArgs": [{"name": name, "value": value} for name, value in flags.items()],
            "extraVolumes": [{"name": "audit", **directory}],
        }
        self.fleet.run(*APPLY).check()
        self.fleet.write("c1", "/etc/kubernetes/audit/log", "")

    def reinstall(self):
        self.fleet.reinstall("c2", "c2", "control-plane")

    def test_a_long_wait_does_not_blame_the_node_that_the_run_has_removed(self):
        self.reinstall()
        self.fleet.cluster["apiServer"] = {"extraArgs": [{"name": "v", "value": "2"}]}
        stop = {"do": "remove", "on": "c1", "path": "/etc/kubernetes/manifests/kube-scheduler.yaml"}
        run = self.fleet.run(*REPLACE, fault={"wait": "the cluster to be healthy", "requests": [stop]})
        self.assertRegex(run.error, "timed out .*kube-scheduler on c1")

    def test_it_is_refused_without_a_file_that_a_flag_names(self):
        self.name_policy()
        self.reinstall()
        for words in (REPLACE, (*REPLACE, "--dry-run")):
            said = self.refused(*words)
            self.assertIn(f"c2: it lacks {POLICY}, which --audit-policy-file of kube-apiserver needs", said)
            self.assertEqual(said.count("it lacks"), 1, said)
        self.fleet.write("c2", POLICY, TEXT)
        self.fleet.run(*REPLACE).check()

    def test_the_key_files_can_bring_that_file(self):
        self.name_policy()
        self.reinstall()
        self.fleet.write("laptop", "/root/policy.yaml", TEXT)
        self.fleet.file["files"] = [{"path": POLICY, "source": "policy.yaml", "role": "control-plane"}]
        self.fleet.run(*REPLACE).check()
        self.assertEqual(self.fleet.read("c2", POLICY), TEXT)

    def test_a_join_by_hand_stops_before_etcd_gets_a_member(self):
        self.name_policy()
        self.fleet.add("c4", "control-plane")
        words = join_line(self.fleet, "--control-plane")
        self.assertIn(f"{POLICY} is missing, which --audit-policy-file", self.fleet.run(*words, on="c4").error)
        self.assertEqual(len(self.fleet.machines()["c1"]["members"]), 3)
        self.fleet.write("c4", POLICY, TEXT)
        self.fleet.run(*words, on="c4").check()

"""A step counts once what runs shows it, and a run succeeds only if planning again finds nothing."""

from fleet.cases import versions
from fleet.laws import leftovers
from fleet.simulation import APPLY, NEW, OLD, FleetTest, meanwhile


def kubelet_of(fleet, name):
    return fleet.nodes()[name]["status"]["nodeInfo"]["kubeletVersion"]


class Kubelets(FleetTest):
    def setUp(self):
        super().setUp()
        self.fleet.cluster["kubernetesVersion"] = NEW

    def test_one_that_the_package_does_not_replace_fails_the_run_at_its_node(self):
        self.fleet.request(do="set", on="w1", own_kubelet=OLD)
        run = self.fleet.run(*APPLY)
        self.assertRegex(run.error, f"(?s)w1: .*its installed kubelet is still {OLD}")
        self.assertNotIn("changed:", run.out)
        self.assertNotIn(f"w2: drain, upgrade the kubelet to {NEW}", run.actions())

    def test_one_that_does_not_start_gets_its_old_package_back(self):
        self.fleet.request(do="set", on="w1", broken_kubelet=NEW)
        run = self.fleet.run(*APPLY)
        self.assertRegex(run.error, f"(?s)w1: .*the kubelet {OLD} was installed again")
        node = self.fleet.nodes()["w1"]
        self.assertEqual((kubelet_of(self.fleet, "w1"), node["status"]["conditions"][0]["status"]), (OLD, "True"))
        self.assertNotIn("w1 is cordoned", leftovers(self.fleet))
        self.fleet.request(do="set", on="w1", broken_kubelet="")
        self.fleet.run(*APPLY).check()
        self.assertEqual(versions(self.fleet), {NEW})

    def test_a_download_is_no_change(self):
        changed = [line for line in self.fleet.run(*APPLY).check().out.splitlines() if line.startswith("changed:")]
        self.assertEqual([line for line in changed if "download" in line], [])
        self.assertIn(f"upgrade the kubelet to {NEW}", changed[-1])


class TheEnd(FleetTest):
    def test_what_somebody_undoes_during_the_run_is_named_with_its_reason(self):
        for name in ("w1", "w2"):
            self.fleet.spec(name)["labels"] = {"disk": "ssd"}
        self.fleet.run(*APPLY).check()
        self.fleet.spec("w2")["labels"]["zone"] = "b"
        unlabel = {"do": "api", "method": "PATCH", "body": {"metadata": {"labels": {"disk": "hdd"}}}}
        others = (unlabel | {"path": f"/api/v1/nodes/{name}"} for name in ("w1", "w2"))
        run = self.fleet.run(*APPLY, fault=meanwhile(["c1", "read", 1], *others))
        self.assertEqual(run.exit, 1)
        self.assertIn("the cluster still differs from the file", run.error)
        self.assertIn("w1: set labels and taints: this became due during the run", run.error)
        self.assertIn("w2: set labels and taints: this was done, but is due again", run.error)
        self.assertNotIn("next:", run.out)
        self.assertRegex(self.fleet.run("history").out.splitlines()[-1], "apply -f +failed")

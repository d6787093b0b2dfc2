"""Workers that joined by themselves, and that a label leaves to their owner."""

import json

from extent import slow
from fleet.simulation import APPLY, NEW, OLD, FleetTest


class UnmanagedWorker(FleetTest):
    def label(self, name):
        node = self.fleet.nodes()[name]
        node["metadata"]["labels"]["kcluster.dev/unmanaged"] = "true"
        self.fleet.api(f"/api/v1/nodes/{name}", "PUT", node)

    def kubelets(self):
        return {name: node["status"]["nodeInfo"]["kubeletVersion"] for name, node in self.fleet.nodes().items()}

    @slow
    def test_the_refusal_of_an_upgrade_names_the_label_which_leaves_it_out(self):
        self.fleet.drop("w1")
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.assertIn("kubectl label node w1 kcluster.dev/unmanaged=true", self.refused(*APPLY))
        self.label("w1")
        run = self.fleet.run(*APPLY, "--prune").check()
        self.assertIn("unmanaged, so neither upgraded nor pruned: w1", run.out)
        self.assertEqual(self.kubelets(), {"c1": NEW, "c2": NEW, "c3": NEW, "w1": OLD, "w2": NEW})

    def test_its_kubelet_must_stay_within_the_version_skew(self):
        self.fleet.drop("w1")
        self.label("w1")
        self.fleet.report("w1", {"status": {"nodeInfo": {"kubeletVersion": "v1.33.4"}}})
        self.fleet.cluster["kubernetesVersion"] = "v1.37.3"
        self.assertIn("have its owner upgrade or replace it", self.refused(*APPLY))

    def test_the_label_means_nothing_on_a_control_plane_or_on_a_machine_of_the_file(self):
        self.fleet.drop("c3")
        self.label("c3")
        self.label("w1")
        plan = json.loads(self.fleet.run("apply", "--dry-run", "--output=json").check().out)
        self.assertEqual((plan["unlisted"], plan["unmanaged"]), (["c3"], []))

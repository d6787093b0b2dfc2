"""`kcluster node remove`: a worker is drained, removed, reset and joined again."""

import json
import signal

from live.strike import strike


class Removal:
    def apply_objects(self, *documents: dict) -> None:
        text = "\n---\n".join(json.dumps(document) for document in documents)
        self.control.push(text.encode(), "/root/apply.yaml")
        self.cluster.kubectl("apply", "-f", "/root/apply.yaml").check()

    def test_drained_removed_reset_and_joined_again(self) -> None:
        image = next(
            i for i in self.worker.exec(["ctr", "-n", "k8s.io", "images", "ls", "-q"]).out.split() if "pause" in i
        )
        pod = {
            "metadata": {"labels": {"app": "web"}},
            "spec": {
                "containers": [{"name": "web", "image": image}],
                "nodeSelector": {"kubernetes.io/hostname": "cka-worker1"},
            },
        }
        self.apply_objects(
            {
                "apiVersion": "apps/v1",
                "kind": "Deployment",
                "metadata": {"name": "web"},
                "spec": {"replicas": 2, "selector": {"matchLabels": {"app": "web"}}, "template": pod},
            },
            {
                "apiVersion": "policy/v1",
                "kind": "PodDisruptionBudget",
                "metadata": {"name": "keep"},
                "spec": {"minAvailable": 2, "selector": {"matchLabels": {"app": "web"}}},
            },
        )
        self.addCleanup(self.cluster.kubectl, "delete", "deployment/web")
        self.cluster.kubectl("rollout", "status", "deployment/web", "--timeout=600s").check()
        remove = ["kcluster", "node", "remove", "cka-worker1"]
        self.assertIn("default/keep: it needs 2 of 2 pods", self.control.exec(remove).err)
        remove.append("--force")
        kept = self.control.exec([*remove, "--timeout", "5s"])
        self.assertEqual(kept.code, 1)
        self.assertRegex(kept.err, r"default/web-\S+: The disruption budget keep needs 2")
        self.assertNotIn("unschedulable", self.cluster.read("get", "node", "cka-worker1", "-o", "json"))
        struck = strike(
            self.control,
            [*remove, "--progress", "json"],
            lambda event: "disruption budget" in event.get("text", ""),
            signal.SIGINT,
        )
        self.assertEqual(struck.code, 130, struck.words)
        self.assertRegex(str(struck.events), "stays cordoned.*kubectl uncordon cka-worker1")
        self.cluster.kubectl("create", "pdb", "second", "--selector=app=web", "--min-available=1").check()
        self.assertIn("more than one PodDisruptionBudget selects it", self.control.exec(remove).err)
        self.cluster.kubectl("delete", "pdb", "keep", "second").check()
        done = self.control.exec(["kcluster", "node", "remove", "cka-worker1"])
        self.assertTrue(done.ok, done.err)
        self.assertIn("kcluster reset", done.out)
        names = [node["metadata"]["name"] for node in self.cluster.objects("nodes")]
        self.assertEqual(names, ["cka-control"])
        again = self.control.exec(["kcluster", "node", "remove", "cka-worker1"])
        self.assertEqual(again.code, 3, again.err)
        cleaned = self.worker.exec(["kcluster", "reset", "--force"])
        self.assertTrue(cleaned.ok, cleaned.err)
        self.assertIn("Node object cka-worker1", cleaned.out)
        self.cluster.join(self.worker)
        self.cluster.wait_ready()

    def test_a_node_does_not_remove_itself(self) -> None:
        refused = self.control.exec(["kcluster", "node", "remove", "cka-control"])
        self.assertEqual(refused.code, 3)
        self.assertIn("kcluster reset", refused.err)

    def test_a_dry_run_leaves_the_node(self) -> None:
        shown = self.control.exec(["kcluster", "node", "remove", "cka-worker1", "--dry-run"])
        self.assertTrue(shown.ok, shown.err)
        self.assertIn("delete Node cka-worker1", shown.out)
        node = json.loads(self.cluster.kubectl("get", "node", "cka-worker1", "-o", "json").check().out)
        self.assertNotIn("unschedulable", node["spec"])

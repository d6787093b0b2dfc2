"""`kcluster certs recover` on real nodes: every certificate has ended, the kubelets' too."""

from __future__ import annotations

import json
import time

from kclab import Node, web
from kclab.cluster import configured
from kclab.settings import KUBERNETES
from kclab.shell import say, wait
from live.ended import KUBELET, PKI, count_of_ended, end_kubelet, make_short_lived
from live.shared_cluster import once
from live.strike import at_phase, strike

STATE = "/var/lib/kcluster"
COMPONENTS = ["pgrep", "-f", "^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler) "]


class Expiry:
    def expire_control_plane(self) -> None:
        make_short_lived(self.control, configured(self.control, KUBERNETES), "--no-restart", lifetime="1s")
        wait("the end of every certificate", 30, lambda: count_of_ended(self.control) == 11, 1)
        self.assertFalse(self.cluster.kubectl("get", "nodes").ok)

    def expire_everything(self) -> None:
        web.bring(self.worker)
        web.serve(self.cluster, "kept", self.worker)
        type(self).pod = self.container()
        self.expire_control_plane()
        for node in (self.control, self.worker):
            end_kubelet(self.control, node)

    def container(self) -> tuple[str, int]:
        pod = json.loads(self.cluster.kubectl("get", "pod", "kept", "-o", "json").check().out)
        status = pod["status"]["containerStatuses"][0]
        return status["containerID"], status["restartCount"]

    def recover(self, node: Node, *words: str) -> dict:
        begun = time.monotonic()
        done = node.exec(["kcluster", "certs", "recover", *words, "-o", "json"], timeout=600).check()
        say(f"{node.name} recovered in {time.monotonic() - begun:.0f} s")
        return json.loads(done.out)

    def digests(self, node: Node) -> str:
        return node.exec(["sh", "-c", f"find /etc/kubernetes {KUBELET} {STATE} -type f | sort | xargs sha256sum"]).out

    def test_a_renewal_brings_back_a_control_plane_whose_certificates_have_expired(self) -> None:
        self.expire_control_plane()
        self.control.exec(["kcluster", "certs", "renew", "all", "--config", "/root/usual.yaml"]).check()
        self.cluster.wait_ready()
        self.assertEqual(count_of_ended(self.control), 0)

    def assert_a_dry_run_changes_nothing(self) -> None:
        before = self.digests(self.control)
        said = self.control.exec(["kcluster", "certs", "recover", "--config", "/root/usual.yaml", "--dry-run"]).check()
        self.assertIn(f"{PKI}/apiserver.crt", said.out)
        self.assertIn("restart kube-apiserver", said.out)
        self.assertNotIn("PRIVATE KEY", said.out)
        self.assertEqual(self.digests(self.control), before)

    def assert_a_worker_cannot_come_back_by_itself(self) -> None:
        refused = self.worker.exec(["kcluster", "certs", "recover"])
        self.assertEqual(refused.code, 3)
        self.assertIn("on a control plane", refused.err)

    @once
    def test_an_expired_control_plane_comes_back_by_one_command_killed_or_not(self) -> None:
        self.expire_everything()
        self.assert_a_dry_run_changes_nothing()
        self.assert_a_worker_cannot_come_back_by_itself()
        expired = set(self.control.exec(COMPONENTS).check().out.split())
        words = ["kcluster", "--progress", "json", "certs", "recover", "--config", "/root/usual.yaml"]
        for phase in ("kubelet-client", "kubelet", "kube-apiserver"):
            self.assertTrue(strike(self.control, words, at_phase(phase)).killed, phase)
        said = self.recover(self.control, "--config", "/root/usual.yaml")
        self.assertTrue(said["node"]["ready"])
        self.assertEqual(expired & set(self.control.exec(COMPONENTS).check().out.split()), set())
        self.assertEqual(count_of_ended(self.control), 0)
        self.assertEqual([each["name"] for each in said["unresponsiveNodes"]], ["cka-worker1"])
        before = self.control.exec(["find", said["before"], "-name", "kubelet-client-current.pem"]).check().out
        self.assertIn("kubelet-client-ended", self.control.exec(["ls", KUBELET]).out)
        self.assertTrue(before)
        type(self).line = said["unresponsiveNodes"][0]["command"].split()

    def test_an_expired_worker_comes_back_by_one_command_and_its_pod_never_left(self) -> None:
        self.test_an_expired_control_plane_comes_back_by_one_command_killed_or_not()
        self.assertEqual(self.line[:3], ["kcluster", "certs", "recover"])
        struck = strike(self.worker, ["kcluster", "--progress", "json", *self.line[1:]], at_phase("kubelet"))
        self.assertTrue(struck.killed)
        said = self.recover(self.worker, *self.line[3:])
        self.assertTrue(said["node"]["ready"])
        self.cluster.wait_ready()
        self.assertEqual(self.container(), self.pod)
        wait("logs through the kubelet", 60, lambda: self.cluster.kubectl("logs", "kept").ok, 0.5)

    def test_a_recovery_does_nothing_to_valid_certificates(self) -> None:
        for node in (self.control, self.worker):
            before = self.digests(node)
            said = self.recover(node)
            self.assertEqual(said["certificates"], [])
            self.assertEqual(said.get("unresponsiveNodes", []), [])
            self.assertEqual(self.digests(node), before)
            self.assertNotIn("certs-recovery.json", before)

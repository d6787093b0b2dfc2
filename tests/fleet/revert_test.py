"""`config revert` restarts as every command does, and never takes kcluster's own changes for edits."""

import base64
import json

from fleet.simulation import APPLY, FleetTest

RECORD = "/var/lib/kcluster/last-healthy.json"
PROXY_DROP_IN = "/etc/systemd/system/containerd.service.d/90-kcluster-proxy.conf"
PROXY = {"http": "http://10.0.1.1:10248"}  # the simulation answers every request at that port
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
SCHEDULER_ROLE = {"metadata": {"name": "system:kube-scheduler"}}


class OwnChanges(FleetTest):
    def recorded(self, name):
        files = json.loads(self.fleet.read(name, RECORD))["files"]
        return {each["path"]: base64.b64decode(each["text"]).decode() for each in files}

    def test_the_proxy_is_not_reverted_and_leaves_the_record_with_the_file(self):
        self.fleet.file["proxy"] = PROXY
        self.fleet.run(*APPLY).check()
        written = self.fleet.read("w1", PROXY_DROP_IN)
        self.assertIn("EnvironmentFile", written)
        self.assertIn("nothing to revert", self.fleet.run("config", "revert", PROXY_DROP_IN, on="w1").out)
        self.assertEqual(self.fleet.read("w1", PROXY_DROP_IN), written)
        del self.fleet.file["proxy"]
        self.fleet.run(*APPLY).check()
        self.assertNotIn(PROXY_DROP_IN, self.recorded("w1"))

    def test_an_edit_by_hand_stays_out_of_the_record_meanwhile(self):
        path = "/var/lib/kubelet/kubeadm-flags.env"
        healthy = self.fleet.read("w1", path)
        self.fleet.write("w1", path, healthy + "TYPO=1\n")
        self.fleet.file["proxy"] = PROXY
        self.fleet.run(*APPLY).check()
        self.assertIn(PROXY_DROP_IN, self.recorded("w1"))
        self.assertEqual(self.recorded("w1")[path], healthy)


class MissingObjects(FleetTest):
    def test_the_api_server_restarts_only_in_its_turn_and_is_waited_for(self):
        """A role without its binding shows that Kubernetes' own bindings were deleted. The simulated API server
        does not create them again, so the command's last check fails."""
        self.fleet.api("/apis/rbac.authorization.k8s.io/v1/clusterroles", "POST", SCHEDULER_ROLE)
        self.fleet.write("c1", "/var/lib/kubelet/pods/1/etc-hosts", "")  # as on a node that has run pods
        spec = {"holderIdentity": "c3/kcluster certs renew", "leaseDurationSeconds": 60}
        self.fleet.api(LEASES, "POST", {"metadata": {"name": "kcluster-control-plane"}, "spec": spec})
        run = self.fleet.run("config", "revert", "--missing-objects", on="c1")
        self.assertIn("has been restarting the control plane of c3", run.said())
        self.assertEqual(self.fleet.machines()["c1"]["history"].count("stop kube-apiserver"), 1)
        self.assertIn("kube-apiserver to become healthy", run.waits)

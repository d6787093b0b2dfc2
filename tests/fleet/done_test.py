"""A step counts once what runs shows it, and a run succeeds only if planning again finds nothing."""

from extent import slow
from fleet.cases import CASES, PKI, versions
from fleet.laws import changing_calls, leftovers
from fleet.simulation import APPLY, NEW, OLD, FleetTest, meanwhile

KUBELET_CONF = "/etc/kubernetes/kubelet.conf"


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

    @slow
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

    @slow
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
        self.assertRegex(self.fleet.history_rows()[-1], "apply -f +failed")


class TheEndOfOtherCommands(FleetTest):
    """Each step has worked in its turn, but right after the last one something is as it was before."""

    def last_call(self, name):
        self.words = CASES[name].words
        CASES[name].prepare(self.fleet)
        with self.fleet.scenario():
            calls = changing_calls(self.fleet.run(*self.words))
        return [call for call in calls if call[1] != "record"][-1]  # that is the history's

    def old_file(self, machine, path):
        return {"do": "write", "on": machine, "path": path, "text": self.fleet.read(machine, path), "mode": 0o600}

    def assert_left(self, finding, call, *requests):
        run = self.fleet.run(*self.words, fault=meanwhile(call, *requests))
        self.assertTrue(run.struck)
        self.assertEqual(run.exit, 1, run.out)
        self.assertRegex(run.error, f"(?s)the plan was carried out, but .*{finding}")

    def test_a_renewal(self):
        call = self.last_call("renew")
        old = self.old_file("c1", f"{PKI}/front-proxy-client.crt")
        self.assert_left("c1: renew the certificates: the certificate front-proxy-client still expires", call, old)

    def test_a_recovery_of_certificates(self):
        self.words = CASES["recover"].words
        CASES["recover"].prepare(self.fleet)
        old = self.old_file("c2", f"{PKI}/front-proxy-client.crt")
        call = ["w1", "step recover the certificates", 1]
        self.assert_left("c2: recover the certificates: the certificate front-proxy-client expired", call, old)

    @slow
    def test_a_rotation(self):
        call = self.last_call("rotate")
        old = [self.old_file("w1", path) for path in (f"{PKI}/ca.crt", KUBELET_CONF)]
        self.assert_left("w1: drop the replaced CA", call, *old)

    def test_an_encryption(self):
        call = self.last_call("encrypt")
        other = "c2" if call[0] == "c3" else "c3"
        old = self.old_file(other, "/etc/kubernetes/manifests/kube-apiserver.yaml")
        self.assert_left(f"{other}: enable the encryption: its API server does not encrypt", call, old)

    @slow
    def test_a_rollback(self):
        call = self.last_call("rollback")
        newer = {"do": "report", "on": "w1", "patch": {"status": {"nodeInfo": {"kubeletVersion": NEW}}}}
        self.assert_left(f"w1: drain, go back to the kubelet {OLD}: this was done, but is due again", call, newer)

    def test_a_reboot(self):
        call = self.last_call("reboot")
        sick = {"do": "report", "on": "w1", "patch": {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}}
        self.assert_left("w1: come back from its reboot", call, sick)

    def test_a_reboot_that_starts_the_old_kernel_again(self):
        self.fleet.write("w1", "/boot/vmlinuz-6.10.0", "")
        self.assertRegex(self.fleet.run("reboot", "--yes", "--if-needed").error, "w1: reboot: .*its boot loader")

    def test_a_reset(self):
        call = self.last_call("reset")
        old = [self.old_file("w1", path) for path in (KUBELET_CONF, "/var/lib/kubelet/pki/kubelet-client-current.pem")]
        self.assert_left("w1: reset: this was done, but is due again", call, *old)

    def test_the_undo_of_a_restore(self):
        call = self.last_call("undo")
        old = self.old_file("c1", "/var/lib/kcluster/etcd-restore/recovery.json")
        self.assert_left("c1: undo the restore", call, old)

"""A control plane and a worker are broken as learners and administrators break them. `doctor` has to name the place,
and its remedy, pasted as it is printed, has to make the cluster work again."""

import json
import os
import random
import re
import time

from kclab.progress import say
from kclab.shell import wait
from live.broken import (
    ANSWERS,
    ETCD,
    IN_THE_GATE,
    KUBECONFIG,
    KUBELET,
    MANAGER,
    SCHEDULER,
    SERVER,
    Broken,
    words_of,
)
from live.changes import Changes, kcluster, result, sh
from live.remedies import await_causes, await_health, paste, root_causes

SEED = int(os.environ.get("KCLUSTER_SEED", "1"))
ROUNDS = int(os.environ.get("KCLUSTER_ROUNDS", "5"))
CONTAINERD = "/etc/containerd/config.toml"
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"
DROP_IN = "/etc/systemd/system/kubelet.service.d/20-mine.conf"
RECORD = "/var/lib/kcluster/last-healthy.json"
RESTART = "systemctl daemon-reload; systemctl restart kubelet"


class EditedFiles(Broken):
    @classmethod
    def setUpClass(cls):
        cls.create_cluster("editedfiles")

    def test_1_a_deliberate_edit_is_no_finding_and_outlasts_the_revert_of_a_typo(self):
        sh(self.worker, f"echo 'maxPods: 77' >> {KUBELET}; {RESTART}")
        self.assert_works()
        done = self.repair(
            self.worker, f"echo '  podsPerCore: 5' >> {KUBELET}; {RESTART}", rf"{KUBELET}:\d+ .*podsPerCore"
        )
        self.assertIn("-  podsPerCore: 5", done.out)
        self.assertEqual(sh(self.worker, f"tail -n1 {KUBELET}"), "maxPods: 77\n")
        self.assertIn("podsPerCore", sh(self.worker, "cat " + re.search(r"kept as (\S+)", done.err)[1]))

    def test_2_a_stopped_kubelet_is_not_blamed_on_an_edit(self):
        self.repair(self.worker, f"echo 'kubeAPIQPS: 60' >> {KUBELET}; systemctl stop kubelet", "unit is not active")
        self.assertIn("kubeAPIQPS", sh(self.worker, f"cat {KUBELET}"))

    def test_2b_a_second_typo_is_named_once_the_first_is_reverted(self):
        sh(self.worker, f"sed -i '/clientCAFile/s/ca.crt/no.crt/' {KUBELET}")
        sh(self.worker, f"echo KUBELET_EXTRA_ARGS=--pods=5 > /etc/default/kubelet; {RESTART}")
        (first,) = await_causes(self.worker)
        done = self.worker.exec(["bash", "-c", first["remedy"].split("`")[1]], timeout=300)
        self.assertRegex(done.err, f"another edit is at fault too: {KUBELET}")
        self.follow(self.worker, "no.crt")

    def test_3_faults_of_a_worker(self):
        lines = r"[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/confg.yaml\n"
        calico = '{"cniVersion": "1.0.0", "name": "k8s-pod-network", "plugins": [{"type": "calico"}]}'
        for breaking, says in (
            (f"mkdir -p $(dirname {DROP_IN}); printf '{lines}' > {DROP_IN}; {RESTART}", f"{DROP_IN}.*confg.yaml"),
            (f"sed -i 's/^- 10.96.0.10$/- 10.96.0.100/' {KUBELET}; {RESTART}", rf"{KUBELET}:\d+ .*10.96.0.100"),
            (f"rm {KUBECONFIG}; {RESTART}", f"{KUBECONFIG} it is missing"),
            (f"echo '{calico}' > /etc/cni/net.d/10-calico.conflist", "10-calico.conflist"),
        ):
            with self.subTest(says):
                self.repair(self.worker, breaking, says)

    def test_4_faults_of_a_control_plane(self):
        for breaking, says in (
            (f"sed -i '/--client-ca-file/s/ca.crt/ca.cert/' {SERVER}", rf"{SERVER}:\d+ .*ca.cert.*pki/ca.crt"),
            (f"sed -i 's/^    - --allow-privileged.*/&\\n    - --anonymous-auth=false/' {SERVER}", "anonymous.*401"),
            ("mv /etc/kubernetes/pki/etcd/ca.crt /etc/kubernetes/pki/etcd/ca.crt.old", "etcd/ca.crt"),
            ("sed -i '/server:/s/:6443/:6444/' /etc/kubernetes/scheduler.conf", r"scheduler.conf:\d+ .*6444"),
        ):
            with self.subTest(says):
                self.repair(self.control, breaking, says)

    def test_5_without_a_record_the_configuration_is_the_reference_also_while_the_api_is_down(self):
        for node, breaking, says in (
            (self.control, f"sed -i '/--etcd-servers/s/:2379/:2380/' {SERVER}", "2380.*configuration has.*2379"),
            (self.control, f"sed -i 's/--snapshot-count/--snapshot-cuont/' {ETCD}", "cuont.*configuration has"),
            (self.worker, f"sed -i 's/^kind:/ kind:/' {KUBELET}; {RESTART}", "kind.*configuration has"),
            (self.worker, f"sed -i '/server:/s/:6443/:6553/' {KUBECONFIG}; {RESTART}", "6553.*6443 does"),
            (self.worker, f"echo KUBELET_EXTRA_ARGS=--pods=5 > /etc/default/kubelet; {RESTART}", "kubelet has --pods"),
        ):
            with self.subTest(says):
                self.setUp()
                # A healthy doctor would write a new record, but none can replace a directory.
                sh(node, f"rm -rf {RECORD}; mkdir -p {RECORD}/none")
                self.repair(node, breaking, says)
        kcluster(self.control, "check", "--timeout=2m").check()


class EditedObjects(Broken):
    @classmethod
    def setUpClass(cls):
        cls.create_cluster("editedobjects")

    def test_0_doctor_is_the_answer_key_for_the_guides_other_faults(self):
        self.repair_faults_of_the_guide(number for number in range(len(ANSWERS)) if number not in IN_THE_GATE)

    def assert_all_agree(self, says):
        status, check = kcluster(self.control, "status", "--exit-code"), kcluster(self.control, "check")
        self.assertEqual((status.code, check.code), (5, 1), status.out + check.err)
        for said in (status.out, check.err):
            self.assertRegex(" ".join(said.split()), says)
        self.assertLessEqual(check.err.count("[ERROR]"), 1, check.err)

    def test_1_doctor_status_and_check_agree(self):
        for breaking, says in (
            ("kubectl -n kube-system delete daemonset kube-proxy", "kube-proxy is missing"),
            ("kubectl -n kube-system scale deployment coredns --replicas=0", "scaled to zero"),
            ("kubectl -n kube-system delete service kube-dns", "Service kube-system/kube-dns is missing"),
            ("kubectl cordon cka-worker1; kubectl run waits --image=none", "no node takes pods"),
            (
                "kubectl taint node cka-worker1 work=now:NoSchedule; kubectl run shy --image=none",
                "no node takes pods, because cka-worker1 has the taint work=now:NoSchedule",
            ),
            ("kubectl delete clusterrolebinding --all", "403 Forbidden"),
        ):
            with self.subTest(says):
                self.setUp()
                self.control.exec(["sh", "-c", breaking])  # the last one cannot see its own success
                await_causes(self.control)
                try:
                    self.assert_all_agree(says)
                finally:
                    self.follow(self.control, says)
        kcluster(self.control, "check", "--timeout=2m").check()

    def test_1b_the_plan_names_what_restarts_for_missing_objects(self):
        sh(self.control, "kubectl -n kube-system delete serviceaccount/coredns configmap/kube-proxy")
        sh(self.control, "kubectl delete clusterrolebinding system:kube-scheduler")
        revert = ("config", "revert", "--missing-objects")
        plan = result(self.control, *revert, "--dry-run")
        pods = "kubectl -n kube-system get pods -o name -l k8s-app="
        dns, proxy = sh(self.control, pods + "kube-dns"), sh(self.control, pods + "kube-proxy")
        server = sh(self.control, "pgrep -x kube-apiserver")
        kcluster(self.control, *revert).check()
        self.assertNotEqual(sh(self.control, "pgrep -x kube-apiserver"), server)
        self.assert_works()
        self.assertEqual(plan["restarts"], ["coredns", "kube-apiserver"])
        self.assertNotEqual(sh(self.control, pods + "kube-dns"), dns)
        self.assertEqual(sh(self.control, pods + "kube-proxy"), proxy)

    def test_2_a_typo_in_the_corefile_is_named_by_its_line(self):
        edit = (
            "kubectl -n kube-system get cm coredns -o yaml | sed 's/loadbalance$/loadbalancer/' | kubectl replace -f-"
        )
        restart = "kubectl -n kube-system rollout restart deployment coredns"
        self.repair(self.control, f"{edit}; {restart}", r"configmap/coredns:\d+ .*loadbalancer")

    def test_3_a_pod_that_stays_pending_is_a_risk_with_the_schedulers_reason(self):
        spec = '{"spec": {"nodeSelector": {"disk": "ssd"}}}'
        sh(
            self.control,
            f"kubectl delete pod waits shy --ignore-not-found; kubectl run picky --image=none --overrides '{spec}'",
        )
        wait(
            "the reason",
            60,
            lambda: "didn't match" in " ".join(kcluster(self.control, "doctor").check().out.split()),
            2,
        )

    def test_3b_a_firewall_in_front_of_a_kubelet_is_a_cause(self):
        sh(self.worker, "iptables -A INPUT -p tcp --dport 10250 -j DROP")
        (cause,) = await_causes(self.control)
        self.assertRegex(words_of(cause), "cka-worker1 renews its Lease, but accepts no connection .*firewall")
        paste(self.worker, cause["remedy"])
        self.assert_works()

    def test_4_a_kubelet_that_was_replaced_but_not_restarted_is_a_risk(self):
        sh(self.worker, "mv /usr/bin/kubelet /root/; printf '#!/bin/sh\\necho Kubernetes v1.99.0' > /usr/bin/kubelet")
        self.addCleanup(sh, self.worker, "mv /root/kubelet /usr/bin/")
        sh(self.worker, "chmod +x /usr/bin/kubelet")
        self.assertIn("v1.99.0 is installed", " ".join(kcluster(self.worker, "doctor").check().out.split()))


class RevertOnThree(Changes):
    @classmethod
    def setUpClass(cls):
        cls.three_control_planes("revertthree")
        cls.cluster.wait_settled()

    def test_a_revert_that_changes_the_cgroup_driver_waits_for_its_turn(self):
        node, revert = self.second, ("config", "revert", CONTAINERD)
        await_health(node)
        sh(node, f"sed -i 's/SystemdCgroup = true/SystemdCgroup = false/' {CONTAINERD}; systemctl restart containerd")
        await_health(node)
        plan = result(node, *revert, "--dry-run")
        self.assertEqual((plan["restarts"], plan["mayRestart"]), (["containerd"], ["kube-apiserver", "kubelet"]))

        lease = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease"}
        lease["metadata"] = {"name": "kcluster-control-plane", "namespace": "kube-system"}
        lease["spec"] = {"holderIdentity": "cka-control3/kcluster certs renew", "leaseDurationSeconds": 3600}
        self.control.exec(["sh", "-c", f"{KUBECTL} create -f-"], json.dumps(lease).encode()).check()
        api_server = sh(node, "pgrep -x kube-apiserver")
        sh(node, f"systemd-run --unit=revert --remain-after-exit kcluster {' '.join(revert)}")

        def has_said(text):
            return text in sh(node, "journalctl -u revert")

        wait("the revert to wait", 60, lambda: has_said("has been restarting the control plane of cka-control3"))
        self.assertEqual(sh(node, "pgrep -x kube-apiserver"), api_server)
        self.assertIn("SystemdCgroup = false", sh(node, f"cat {CONTAINERD}"))

        sh(self.control, f"{KUBECTL} -n kube-system delete lease kcluster-control-plane")
        wait("the revert to end", 180, lambda: has_said("no problems are left"), 1)
        self.assertNotEqual(sh(node, "pgrep -x kube-apiserver"), api_server)


class RandomTypos(Broken):
    """An edit counts as harmless only if `status` and `check` pass, which compare no files."""

    @classmethod
    def setUpClass(cls):
        cls.create_cluster("randomtypos")
        await_health(cls.control, cls.worker)

    def places(self):
        """Each with the commands that read and write it, and have it take effect."""
        for node, path, restart in (
            *((self.control, each, "true") for each in (SERVER, ETCD, SCHEDULER, MANAGER)),
            (self.control, KUBELET, RESTART),
            (self.worker, KUBELET, RESTART),
            (self.worker, KUBECONFIG, RESTART),
            (self.worker, CONTAINERD, "systemctl restart containerd || true"),
        ):
            yield node, path, f"cat {path}", f"cat > /root/new; cp /root/new {path}; {restart}"
        for name, workload in (("coredns", "deployment"), ("kube-proxy", "daemonset")):
            kubectl = "kubectl -n kube-system"
            read = f"{kubectl} get cm {name} -o yaml | sed '/^  resourceVersion:/d'"
            yield (
                self.control,
                f"configmap/{name}",
                read,
                f"{kubectl} replace -f-; {kubectl} rollout restart {workload} {name}",
            )

    @staticmethod
    def with_typo(text, pick):
        """A path, an address or a name gets one character more. The line's key stays."""
        lines = text.splitlines()
        value = re.compile(r"(?:[=:] ?|\w )[\"']?[\w/.:-]{4,200}(?=[\"']?$)")
        body = lines[: lines.index("kind: ConfigMap")] if "kind: ConfigMap" in lines else lines
        at = pick.choice([i for i, line in enumerate(body) if value.search(line) and line.startswith(" ")])
        end = value.search(lines[at]).end()
        lines[at] = lines[at][:end] + ("7" if lines[at][end - 1].isdigit() else "x") + lines[at][end:]
        return "\n".join(lines) + "\n", lines[at].strip()

    def fails(self, node):
        """A restart of etcd or the API server passes by itself, but takes up to two minutes."""
        deadline = time.monotonic() + 150
        while time.monotonic() < deadline:
            time.sleep(15)
            if any(cause["name"] != "starting" for cause in root_causes(node)):
                return True
            if kcluster(self.control, "status", "--exit-code").ok and kcluster(self.control, "check").ok:
                return False
        return True

    def test_whenever_the_cluster_fails_the_first_cause_names_the_place_and_its_remedy_heals_it(self):
        pick = random.Random(SEED)
        for _ in range(ROUNDS):
            node, place, read, write = pick.choice(list(self.places()))
            before = sh(node, read)
            text, line = self.with_typo(before, pick)
            say(f"KCLUSTER_SEED={SEED}: {node.name}: {place}: {line}")
            with self.subTest(place=place, line=line):
                self.setUp()
                node.exec(["bash", "-ec", write], text.encode()).check()
                if self.fails(node):
                    self.follow(node, re.escape(place) + r":\d+ ")
                else:
                    node.exec(["bash", "-ec", write], before.encode()).check()
                    time.sleep(15)
                    self.assert_works()
                kcluster(self.control, "check", "--timeout=2m").check()

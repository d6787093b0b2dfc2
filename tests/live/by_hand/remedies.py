"""`kcluster doctor` names a fault, and its remedy works as it is printed. remedies_test.py has many more faults."""

from kclab.settings import KUBERNETES
from live.broken import IN_THE_GATE
from live.changes import kcluster, sh
from live.remedies import diagnosis, paste
from terminal import on_terminal


class Remedies:
    def test_doctor_is_the_answer_key_for_faults_of_the_cka_guide(self):
        self.repair_faults_of_the_guide(IN_THE_GATE)

    def test_one_remedy_brings_back_several_missing_objects(self):
        objects = "-n kube-system daemonset/kube-proxy service/kube-dns"
        self.repair(self.control, f"kubectl delete {objects}", "is missing")
        sh(self.control, f"kubectl get {objects}")

    def test_a_command_on_the_wrong_node_names_the_right_one_and_changes_nothing(self):
        files = "find /etc/kubernetes /var/lib/kubelet/config.yaml -type f | sort | xargs sha256sum"
        before = sh(self.worker, files)
        for line in ("join-command", "token list", f"upgrade apply {KUBERNETES}", "upgrade plan", "init", "check",
                     "init phase kubeconfig", "etcd status", "encryption enable"):  # fmt: skip
            with self.subTest(line):
                done = kcluster(self.worker, *line.split())
                self.assertRegex(done.err, rf"\Aerror: this node is a worker.*\n  try: .*{self.control.address}.*\n\Z")
        self.assertEqual(sh(self.worker, files), before)

    def test_the_callers_own_kubeconfig_is_a_cause(self):
        other_ca = "$(base64 -w0 /etc/kubernetes/pki/etcd/ca.crt)"
        sh(self.control, f'sed -i "s/authority-data: .*/authority-data: {other_ca}/" ~/.kube/config')
        self.assertIn("cluster health: healthy", kcluster(self.control, "status").out)
        self.follow(self.control, "/root/.kube/config kubectl cannot reach the cluster")
        sh(self.control, "kubectl get nodes; rm -r ~/.kube")
        self.assertEqual(on_terminal(self.control.command(["kcluster", "doctor"]))[0], 1)
        (risk,) = (each for each in diagnosis(self.control)["risks"] if each["name"] == "no-user-kubeconfig")
        paste(self.control, risk["remedy"])
        sh(self.control, "kubectl get nodes")

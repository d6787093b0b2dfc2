"""`kcluster certs rotate-ca`, while a pod uses the API."""

import base64
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from kclab import web
from kclab.cluster import configured
from kclab.parts.images import WEB_TAG
from kclab.settings import KUBERNETES
from kclab.shell import wait
from live import kubeadm_suite
from live.changes import Changes, kcluster, result, sh
from live.clusters import booted, unmade
from live.strike import at_phase, strike

ROTATE = ["certs", "rotate-ca", "--yes"]
TRUSTED = ("ca.crt", "etcd/ca.crt", "front-proxy-ca.crt", "sa.pub")
ANSWERS = "/srv/answers"
# The worst kind of client: it reads its CA bundle and its token once. It runs the node's own curl.
CLIENT = f"""cd /var/run/secrets/kubernetes.io/serviceaccount; cp ca.crt /tmp; token=$(cat token)
while sleep 1; do
  curl -sm5 -o /dev/null -w '%{{exitcode}}/%{{http_code}}\\n' --cacert /tmp/ca.crt -H "Authorization: Bearer $token" \
    https://10.96.0.1/api >>{ANSWERS}
done"""
REFUSALS = ("60/000", "0/401")  # an untrusted server, an untrusted token


def client():
    folders = ("usr", "lib", "lib64", "srv")
    mounts = [{"name": name, "mountPath": f"/{name}"} for name in folders]
    pod = {
        "terminationGracePeriodSeconds": 1,
        "volumes": [{"name": name, "hostPath": {"path": f"/{name}"}} for name in folders],
        "containers": [{"name": "client", "image": WEB_TAG, "command": ["sh", "-c", CLIENT], "volumeMounts": mounts}],
    }
    labels = {"app": "client"}
    spec = {
        "replicas": 2,
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "client"}, "spec": spec}


class Rotating(Changes):
    def setUp(self):
        web.bring(self.worker)
        web.apply(self.cluster, client())
        self.await_answer()
        self.before = self.trusted(self.control)
        sh(self.control, "cp /etc/kubernetes/admin.conf /root/old.conf")

    def answers(self):
        return Counter(self.worker.exec(["cat", ANSWERS]).out.split())

    def await_answer(self):
        sh(self.worker, f"rm -f {ANSWERS}")
        wait("an answer to the pod", 180, lambda: self.answers()["0/200"], 1)

    def trusted(self, node):
        return [node.read(f"/etc/kubernetes/pki/{name}").decode() for name in TRUSTED]

    def stage(self, name, *words, killed_in=""):
        for node in self.nodes:
            argv = [*ROTATE, *(words if node is self.control else ()), "--progress=json"]
            if killed_in:
                struck = strike(node, ["kcluster", *argv], at_phase(killed_in))
                self.assertTrue(struck.killed, struck.words)
            self.assertEqual(result(node, *argv)["rotation"]["stage"], name)

    def finish(self, *words):
        self.assertEqual(result(self.control, *ROTATE, *words)["rotation"]["stage"], "done")
        self.assertIsNone(result(self.control, *ROTATE, "--status")["rotation"])

    def assert_nothing_was_refused(self):
        answers = self.answers()
        print(f"curl's exit code/HTTP status: {dict(answers)}")
        self.assertEqual([each for each in answers if each in REFUSALS], [])
        self.await_answer()

    def assert_replaced(self):
        now = self.trusted(self.control)
        self.assertEqual([pem.count("BEGIN") for pem in now], [1] * 4)
        self.assertFalse(set(now) & set(self.before))
        for node in self.nodes:
            self.assertEqual(node.read("/etc/kubernetes/pki/ca.crt").decode(), now[0])
            self.cluster.kubectl("get", f"--raw=/api/v1/nodes/{node.name}/proxy/healthz").check()
        old = self.control.exec(
            ["kubectl", "--kubeconfig=/root/old.conf", "--insecure-skip-tls-verify", "get", "nodes"]
        )
        self.assertIn("You must be logged in", old.err)
        aggregation = self.stored("extension-apiserver-authentication")
        self.assertEqual(aggregation.count("BEGIN"), 2, aggregation)
        info = self.cluster.kubectl("-n", "kube-public", "get", "cm", "cluster-info", "-o", "json").check().out
        self.assertIn(base64.b64encode(now[0].encode()).decode(), info)

    def rotate_all(self, kills=("", "", "")):
        self.stage("trust", "all", killed_in=kills[0])
        self.assert_refused(
            self.control, ["init", "phase", "upload-certs", "--upload-certs"], "rotation is under way", 1
        )
        self.assert_refused(self.control, ROTATE, "default/client-", 2)
        self.stage("sign", "--restart-workloads", killed_in=kills[1])
        self.stage("drop", "--restart-workloads", killed_in=kills[2])
        self.assert_refused(self.control, [*ROTATE, "--rollback"], "no longer trusted")
        self.finish()
        self.assert_replaced()
        self.assert_nothing_was_refused()

    def take_over(self, node, name):
        node.push(self.control.read(f"/var/lib/kcluster/ca-rotation/{name}.json"), "/root/new.json", "0600")
        result(node, *ROTATE, "--from=/root/new.json")


class RotateCa(Rotating):
    @classmethod
    def setUpClass(cls):
        cls.one_and_one("liverotate")

    def test_1_everything_is_rotated_though_killed_at_every_stage(self):
        self.cluster.kubectl("create", "pdb", "client", "--selector=app=client", "--min-available=1").check()
        self.rotate_all(("swap", "health", "health"))
        self.assert_kubeadm_accepts()
        kubeadm_suite.passes(self, self.cluster)

    def test_2_a_stage_waits_for_every_node_and_is_rolled_back(self):
        self.stage("trust", "cluster")
        for _ in range(2):
            told = result(self.control, *ROTATE, "--restart-workloads")["rotation"]
            self.assertEqual((told["stage"], told["pending"]), ("sign", ["cka-worker1"]))
        self.stage("sign", "--rollback")
        self.stage("drop")
        self.finish()
        self.assertEqual(self.trusted(self.control), self.before)
        sh(self.control, "kubectl --kubeconfig=/root/old.conf get nodes")
        self.assert_nothing_was_refused()

    def test_3_after_a_compromise_the_old_keys_stop_working_at_once(self):
        words = [*ROTATE, "all", "--compromised", "--progress=json"]
        self.assertIn("cannot use the API", strike(self.control, ["kcluster", *words], at_phase("health")).out)
        self.assertEqual(result(self.control, *words)["rotation"]["pending"], ["cka-worker1"])
        old_bundle = ["curl", "--cacert", "/etc/kubernetes/pki/ca.crt", f"https://{self.control.address}:6443"]
        self.assertIn(f"{self.worker.exec(old_bundle).code}/000", REFUSALS)
        self.take_over(self.worker, "worker")
        self.assertNotIn(b"PRIVATE", self.worker.read("/root/new.json"))
        self.finish("--restart-workloads")
        self.assert_replaced()
        self.await_answer()


class RotateCaOfThree(Rotating):
    @classmethod
    def setUpClass(cls):
        cls.three_and_one("liverotate3")

    def test_1_everything_is_rotated(self):
        self.rotate_all()

    def test_2_a_compromised_etcd_ca_is_replaced_as_the_members_come_back(self):
        words = [*ROTATE, "etcd", "--compromised"]
        with ThreadPoolExecutor() as pool:
            first = pool.submit(result, self.control, *words)
            waiting = ["grep", "-rq", "most control planes to have", "/var/log/kcluster"]
            wait("the first member, alone", 60, lambda: self.control.exec(waiting).ok, 1)
            for node in (self.second, self.third):
                self.take_over(node, "control-plane")
            first.result()
        self.finish()
        self.assertNotEqual(self.trusted(self.third)[1], self.before[1])
        self.cluster.wait_settled()


class RotateHardened(Rotating):
    """Its kubelets serve with certificates of the cluster's CA, which expires next month."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = unmade(cls, "liverotateh")
        cls.control, cls.worker = cls.nodes = [cls.cluster.control, booted(cls.cluster.lab, "cka-worker1")]
        cls.control.push(configured(cls.control, KUBERNETES), "/root/cluster.yaml")
        sh(cls.control, "kcluster init phase certs ca --config /root/cluster.yaml")
        sh(
            cls.control,
            "cd /etc/kubernetes/pki; openssl x509 -in ca.crt -signkey ca.key -days 30 -out new; mv new ca.crt",
        )
        cls.control.exec([*cls.cluster.init_command(), "--profile=hardened"]).check()
        cls.cluster.join(cls.worker)
        cls.cluster.wait_settled()

    def test_everything_is_rotated(self):
        expiry = ["certs", "check-expiration", "--warn-days=60"]
        self.assertIn("expires within 60 days: ca", kcluster(self.control, *expiry).err)
        account = {"name": "legacy", "annotations": {"kubernetes.io/service-account.name": "default"}}
        kind = {"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/service-account-token"}
        web.apply(self.cluster, kind | {"metadata": account})
        self.rotate_all()
        kcluster(self.control, *expiry).check()
        token = self.cluster.kubectl("get", "secret", "legacy", "-o=jsonpath={.data.token}").check().out
        header = b"Authorization: Bearer " + base64.b64decode(token)
        self.control.exec(["curl", "-skf", "-H@-", f"https://{self.control.address}:6443/api"], header).check()

"""A control plane and a worker that tests break, and then repair with the remedies of `doctor`."""

from kclab.progress import say
from kclab.settings import REPOSITORY
from live.changes import kcluster, sh
from live.clusters import booted, made
from live.consoles import recipes
from live.remedies import await_causes, await_health, paste
from live.shared_cluster import SharedCluster

MANIFESTS = "/etc/kubernetes/manifests"
SERVER, ETCD = f"{MANIFESTS}/kube-apiserver.yaml", f"{MANIFESTS}/etcd.yaml"
SCHEDULER, MANAGER = f"{MANIFESTS}/kube-scheduler.yaml", f"{MANIFESTS}/kube-controller-manager.yaml"
KUBELET, KUBECONFIG = "/var/lib/kubelet/config.yaml", "/etc/kubernetes/kubelet.conf"
# What the first cause of each fault in the guide has to name, in the guide's order.
ANSWERS = (
    rf"{SCHEDULER}:\d+ .*kube-schedular.*kube-scheduler",
    rf"{MANAGER}:\d+ .*/etc/kubernets/.*/etc/kubernetes/",
    rf"{SERVER}:\d+ .*:2380.*:2379",
    rf"{SERVER}:\d+ .*64.*250m.*Pod admission denied",
    rf"{KUBELET}:\d+ .*CA.crt.*ca.crt",
    rf"{KUBECONFIG}:\d+ .*6553.*6443 does",
    r"/etc/default/kubelet.*--max-pod",
    r"CoreDNS is scaled to zero",
    r"service/kube-dns:\d+ .*core-dns.*kube-dns",
    r"DaemonSet kube-system/kube-proxy is missing",
)
IN_THE_GATE = range(0, len(ANSWERS), 3)


def words_of(cause):
    return " ".join([cause["subject"], cause["what"], *cause["evidence"]])


class Broken(SharedCluster):
    """The cluster works before and after each fault."""

    @classmethod
    def create_cluster(cls, lab):
        cls.cluster = made(cls, lab)
        cls.control, cls.worker = cls.cluster.control, booted(cls.cluster.lab, "cka-worker1")
        cls.cluster.equip(cls.worker)
        cls.cluster.join(cls.worker).check()
        cls.cluster.connect()
        cls.cluster.wait_settled()
        sh(cls.control, "mkdir -p ~/.kube && cp --remove-destination /etc/kubernetes/admin.conf ~/.kube/config")

    def assert_works(self):
        type(self).broken_by = "an earlier fault"
        await_health(self.control, self.worker)
        type(self).broken_by = ""

    def follow(self, node, says):
        """Expects one cause that says this, and pastes its remedy."""
        causes = await_causes(node)
        say(f"{node.name}: {words_of(causes[0])}: {causes[0]['remedy']}")
        try:
            self.assertEqual(len(causes), 1, causes)
            self.assertRegex(words_of(causes[0]), says)
        finally:
            type(self).broken_by = "an earlier fault"
            done = paste(node, causes[0]["remedy"])
            self.assert_works()
        return done

    def repair(self, node, breaking, says):
        """A component that is still starting after an earlier change would get the blame."""
        self.setUp()
        self.assert_works()
        sh(node, breaking)
        return self.follow(node, says)

    def repair_faults_of_the_guide(self, numbers):
        page = (REPOSITORY / "docs/guides/cka.md").read_text()
        faults = recipes(page[page.index("## 10. Practise") : page.index("## Start again")])
        self.assertEqual(len(faults), len(ANSWERS))
        for number in numbers:
            with self.subTest(faults[number].title):
                (command,) = faults[number].commands
                node = self.control if command.node == "cka-control" else self.worker
                self.repair(node, command.line, ANSWERS[number])
        kcluster(self.control, "check", "--timeout=2m").check()

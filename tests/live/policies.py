"""Three pods and a NetworkPolicy, for the tests of the built-in network's firewall."""

from kclab import web
from kclab.parts.images import FIREWALL_ARCHIVE
from kclab.seed import bring_archive
from kclab.settings import CACHE
from kclab.shell import wait

ONLY_APP = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "NetworkPolicy",
    "metadata": {"name": "only-app"},
    "spec": {
        "podSelector": {"matchLabels": {"role": "db"}},
        "ingress": [{"from": [{"podSelector": {"matchLabels": {"role": "app"}}}]}],
    },
}


def bring_firewall(*nodes):
    for node in nodes:
        bring_archive(node, CACHE / FIREWALL_ARCHIVE)


class Policies:
    """`db` and `other` run on the worker, and `app` on the control plane."""

    def start_pods_and_policy(self):
        for node in (self.control, self.worker):
            web.bring(node)
        for name, node in (("db", self.worker), ("app", self.control), ("other", self.worker)):
            web.serve(self.cluster, name, node)
            self.cluster.kubectl("label", "pod", name, f"role={name}").check()
        self.await_reach("other", "db")
        web.apply(self.cluster, ONLY_APP)

    def reaches(self, pod, server):
        return f"{server} saw" in web.ask(self.cluster, pod, web.addresses(self.cluster, server)[0])

    def await_reach(self, pod, server):
        wait(f"{pod} to reach {server}", 60, lambda: self.reaches(pod, server), 0.5)

    def assert_policy_holds(self):
        """`other` still reaches `app`, so it is the policy that stops it."""
        wait("a denied connection", 30, lambda: not self.reaches("other", "db"), 0.5)
        self.await_reach("app", "db")
        self.await_reach("other", "app")
        self.assertFalse(self.reaches("other", "db"))

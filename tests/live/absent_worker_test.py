"""A worker is off while its cluster gets a new endpoint, another control plane and a new version."""

import unittest

from kclab import web
from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import WEB_TAG
from kclab.seed import bring_images, bring_programs
from kclab.settings import CONTROL, CONTROL_PLANES
from kclab.shell import wait
from live.any_network_test import BALANCER, proxy_server
from live.changes import sh
from live.clusters import own_lab
from live.protected_site import FROM_FILE
from live.ssh_site import APPLY, Site

WORKER, HEIR = "cka-worker1", CONTROL_PLANES[1]
WITHOUT_IT = ("--except", WORKER, "--skip-check")
STORAGE_START = 30  # seconds


class AbsentWorker(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "liveabsent"), (CONTROL, WORKER), PREVIOUS)
        cls.control, cls.worker = cls.site.nodes
        cls.site.apply("--skip-check")

    def proxy_images(self):
        pods = self.site.cluster.objects("pods", "--namespace=kube-system", "--selector=k8s-app=kube-proxy")
        return {pod["spec"]["nodeName"]: pod["spec"]["containers"][0]["image"].rpartition(":")[2] for pod in pods}

    def worker_is_down(self):
        (node,) = self.site.cluster.objects("nodes", f"--field-selector=metadata.name={WORKER}")
        return any(each["status"] == "Unknown" for each in node["status"]["conditions"])

    def test_1_kube_proxy_moves_to_the_balancer_without_it(self):
        self.worker.down()
        heir = self.site.add(HEIR)
        self.site.nodes.append(heir)
        wait("the worker to count as down", 120, self.worker_is_down, 2)
        done = self.site.run(*APPLY, "--skip-check")
        self.assertEqual(done.code, 1, done.err)
        self.assertIn(f"--except {WORKER}", done.err)
        self.assertIn(f"changed: {CONTROL}: point kube-proxy at the API balancer", done.out, done.err)
        self.assertEqual(proxy_server(self.site.cluster), BALANCER)
        self.assertIn("has yet to use the API balancer", self.site.run("status", *FROM_FILE).out)

    def test_2_the_first_control_plane_goes_and_services_still_work(self):
        heir = self.site.lab.node(HEIR)
        del self.site.machines[CONTROL]
        self.site.apply("--prune", *WITHOUT_IT)
        self.site.cluster = Cluster(self.site.lab, heir)
        self.control.down()
        self.site.nodes[0] = heir
        self.site.cluster.kubectl("create", "service", "clusterip", "new", "--tcp=80").check()
        wait("a rule for the new Service", 60, lambda: "default/new" in sh(heir, "iptables-save"), 1)

    def test_3_an_upgrade_replaces_kube_proxy_without_it(self):
        heir = self.site.lab.node(HEIR)
        bring_images(heir, CURRENT)
        bring_programs(heir, CURRENT)
        self.site.version = CURRENT
        self.site.apply(*WITHOUT_IT)
        self.assertEqual(self.proxy_images(), {HEIR: CURRENT, WORKER: PREVIOUS})

    def test_4_one_apply_catches_it_up(self):
        self.worker.up()
        wait("sshd", 30, lambda: self.worker.exec(["systemctl", "is-active", "ssh"]).ok)
        bring_images(self.worker, CURRENT)
        bring_programs(self.worker, CURRENT)
        self.site.apply()
        self.assertEqual(self.proxy_images(), {HEIR: CURRENT, WORKER: CURRENT})
        self.assertEqual(self.site.apply("--dry-run"), [])
        self.assertNotIn("missed changes", self.site.run("status", *FROM_FILE).check().out)

    def test_5_its_reboot_ends_only_when_its_slow_daemon_is_ready_again(self):
        cluster = self.site.cluster
        web.bring(self.worker)
        web.apply(cluster, slow_daemon())
        cluster.kubectl("rollout", "status", "daemonset/storage", "--timeout=2m").check()
        self.site.run("reboot", *FROM_FILE, "--yes", "--only=worker").check()
        (pod,) = cluster.objects("pods", "--selector=app=storage")
        (container,) = pod["status"]["containerStatuses"]
        self.assertEqual((container["restartCount"], container["ready"]), (1, True))


def slow_daemon():
    probe = {"tcpSocket": {"port": web.PORT}, "initialDelaySeconds": STORAGE_START, "periodSeconds": 1}
    labels = {"app": "storage"}
    containers = [{"name": "storage", "image": WEB_TAG, "imagePullPolicy": "Never", "readinessProbe": probe}]
    template = {"metadata": {"labels": labels}, "spec": {"containers": containers}}
    spec = {"selector": {"matchLabels": labels}, "template": template}
    return {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "storage"}, "spec": spec}

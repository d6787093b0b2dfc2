"""The monitor on three control planes: together they send each message once, and none for planned work."""

import json
import subprocess
import time

from kclab import web
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images, bring_programs
from kclab.settings import CONTROL_PLANES
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.findings import KUBECTL, ONLY_BY_HAND, ROUND, Findings, Inbox
from live.lived_in import workload
from live.protected_site import ProtectedSite
from live.second_year_test import GATEWAY_OF_ETCD, SIZES
from live.shared_cluster import SharedCluster
from live.ssh_site import APPLY, VIRTUAL_IP


class SecondYearOfThree(Findings, SharedCluster):
    @classmethod
    def setUpClass(cls):
        cls.site = site = ProtectedSite(own_lab(cls, "liveyearha"), CONTROL_PLANES, PREVIOUS)
        cls.inbox = Inbox(cls.enterClassContext, site.lab)
        site.document |= {"notify": cls.inbox.notify(), "endpoint": {"virtualIP": VIRTUAL_IP}}
        for machine in site.machines.values():
            machine["taints"] = []
        site.apply("--skip-check")
        for node in site.nodes:
            sh(node, ONLY_BY_HAND)
            web.bring(node)
        web.apply(site.first, workload("web", replicas=2))
        wait("no finding", 120, lambda: not result(site.nodes[0], "status")["findings"], 1)
        cls.inbox.new_messages()

    @property
    def cluster(self):
        return self.site.first

    def members(self):
        return result(self.control, "etcd", "status")["etcd"]["members"]

    def test_a_healthy_cluster_has_no_finding_during_an_upgrade_and_sends_nothing(self):
        for node in self.site.nodes:
            bring_images(node, CURRENT)
            bring_programs(node, CURRENT)
        self.site.version = CURRENT
        self.site.write()
        found, maintenance, looks = [], set(), 0
        argv = self.site.laptop.command(["kcluster", *APPLY])
        with subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as upgrade:
            while upgrade.poll() is None:
                node = self.site.nodes[looks % len(self.site.nodes)]
                node.exec(["sh", "-c", ROUND])
                status = json.loads(kcluster(node, "status", "-o", "json").out)
                found += status["findings"]
                if status["maintenance"]:
                    maintenance.add(status["health"]["state"])
                looks += 1
                time.sleep(3)
        self.assertEqual((upgrade.returncode, self.news(), found, maintenance), (0, [], [], {"unknown"}))
        self.assertEqual(self.findings(), [])

    def test_the_leaders_node_defragments_every_member_and_no_write_fails(self):
        self.control.push(b"x" * 1_000_000, "/root/bulk")
        bulk = "kubectl create configmap bulk --from-file=/root/bulk; kubectl delete configmap bulk"
        sh(self.control, f"{KUBECTL}for n in $(seq 110); do {bulk}; done")
        status = json.loads(sh(self.control, f"{GATEWAY_OF_ETCD}/v3/maintenance/status -d {{}}"))
        kcluster(self.control, "etcd", "compact", status["header"]["revision"]).check()
        wait("unused space", 60, lambda: all(each["dbSizeInUse"] < 20e6 for each in self.members()), 1)
        self.assertGreater(min(each["dbSize"] for each in self.members()), 100e6)
        with self.site.writing("defragmented") as acknowledged:
            for node in self.site.nodes:
                sh(node, f"rm -f {SIZES}; {ROUND}")  # as if an hour had passed
        self.assertEqual(sorted(int(each["n"]) for each in acknowledged.values()), [*range(1, len(acknowledged) + 1)])
        self.assertLess(max(each["dbSize"] for each in self.members()), 20e6)

    def test_a_control_plane_that_is_off_is_reported_once_and_so_is_its_return(self):
        self.news()
        lost = self.site.nodes[0]
        lost.down()
        wait("the finding", 180, lambda: "not-ready" in [each["name"] for each in self.findings()], 2)
        self.assertEqual("".join(self.news()).count(f"{lost.name} is not ready"), 1)
        lost.up()
        self.site.forget_neighbours()
        wait("no finding", 240, lambda: not any(self.findings(node) for node in self.site.nodes), 2)
        resolved = "".join(self.news())
        self.assertRegex(resolved, f"(?m)^resolved: .*{lost.name} is not ready")
        self.assertEqual(resolved.count(f"{lost.name} is not ready"), 1)
        self.assertNotRegex(resolved, "(?m)^(problem|warning):")

"""A Helm release with a database and two LoadBalancers, deleted and undeleted. The class has a `site` with Helm,
local-path and MetalLB, and its `cluster`."""

import json
from pathlib import Path

from kclab import web
from kclab.parts.versions import BUSYBOX
from kclab.shell import wait
from live.changes import sh
from live.lived_in import CLAIM_SPEC, item, settings, workload
from live.protected_site import FROM_FILE

HERE = Path(__file__).parent
RBAC = "rbac.authorization.k8s.io/v1"


def database():
    mounts = [{"name": "data", "mountPath": "/data"}]
    container = {"image": f"busybox:{BUSYBOX}", "command": ["sleep", "9999"], "volumeMounts": mounts}
    claims = [{"metadata": {"name": "data"}, "spec": CLAIM_SPEC}]
    return workload("db", "StatefulSet", container=container, replicas=1, volumeClaimTemplates=claims)


def balancer(name):
    ports = [{"port": 80, "targetPort": web.PORT}]
    return item("Service", name, spec={"type": "LoadBalancer", "selector": {"app": name}, "ports": ports})


class UndeletedRelease:
    def helm_upgrade(self, *objects):
        laptop = self.site.laptop
        for path in (HERE / "any_chart").rglob("*.yaml"):
            laptop.push(path, f"/root/{path.relative_to(HERE)}")
        laptop.push(json.dumps({"objects": objects}).encode(), "/root/store.json")
        sh(
            laptop,
            "cd /root; helm upgrade --install store ./any_chart -n store --create-namespace -f store.json --wait",
        )

    def in_store(self, *words):
        return self.cluster.kubectl("-n", "store", *words).check().out

    def assert_release_comes_back(self):
        addresses = ("get", "service", "admin", "web", "-o", "jsonpath={..ingress[0].ip}")
        # MetalLB gives the lowest free address, so web has the lower one, although admin comes first by its name.
        fixed = [database(), workload("web", replicas=1), balancer("web"), item("ClusterRole", "store", RBAC)]
        self.helm_upgrade(*fixed)
        fixed.append(balancer("admin"))
        self.helm_upgrade(*fixed, settings("prices", tea="3", coffee="4"))
        self.addCleanup(self.cluster.kubectl, "delete", "namespace/store", "clusterrole/store", "--wait=false")
        self.in_store("exec", "db-0", "--", "sh", "-c", "echo rows >/data/table")
        before = self.in_store(*addresses)
        self.site.drive("etcd", "backup", "/root/store.tar", "--no-encrypt", *FROM_FILE)
        self.cluster.kubectl("delete", "namespace/store", "clusterrole/store", "--wait=false").check()

        done = self.site.run("etcd", "undelete", "/root/store.tar", "-n", "store", *FROM_FILE, "--yes").check()
        self.assertRegex(done.out, r"(?s)as of 20.*create +ClusterRole store.*\nall \d+ objects are as in the backup")
        self.assertEqual(self.in_store("exec", "db-0", "--", "cat", "/data/table"), "rows\n")
        self.assertEqual(self.in_store(*addresses), before)
        request = ["curl", "-sm", "2", f"http://{before.split()[1]}/"]
        wait("an answer of the Service", 90, lambda: " saw " in self.site.laptop.exec(request).out, 1)
        self.helm_upgrade(*fixed, settings("prices", tea="5"))
        self.assertEqual(self.in_store("get", "configmap/prices", "-o", "jsonpath={.data}"), '{"tea":"5"}')

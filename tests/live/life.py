"""Steps of a cluster's life that several tests take."""

import unittest

from kclab import web
from kclab.shell import wait
from live.changes import kcluster


class Life(unittest.TestCase):
    def assert_pods_reach_each_other(self):
        for node in (self.control, self.worker):
            web.bring(node)
        web.serve(self.cluster, "here", self.control)
        (there,) = web.serve(self.cluster, "there", self.worker)
        wait("an answer across nodes", 30, lambda: "there saw" in web.ask(self.cluster, "here", there), 0.5)
        self.cluster.kubectl("delete", "pod", "here", "there").check()

    def back_up_and_restore(self):
        self.cluster.kubectl("create", "configmap", "before").check()
        kcluster(self.control, "etcd", "backup", "saved.tar").check()
        self.cluster.kubectl("create", "configmap", "after").check()
        kcluster(self.control, "etcd", "restore", "saved.tar", "--force").check()
        self.cluster.wait_settled()
        self.assertEqual(self.config_maps() & {"before", "after"}, {"before"})

    def config_maps(self):
        return {each["metadata"]["name"] for each in self.cluster.objects("configmaps")}

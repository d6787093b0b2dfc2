"""What the README's cluster has without being asked."""

import json

from live.changes import kcluster, sh

TEXT = "the-text-of-a-secret"


class Protected:
    def assert_has_no_failure_in_audit(self, nodes):
        for node in nodes:
            points = json.loads(kcluster(node, "audit", "-o", "json").check().out)["checks"]
            self.assertEqual([each for each in points if each["result"] == "fail"], [], node.name)

    def assert_is_protected(self, control, *workers):
        kubectl = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
        sh(control, f"{kubectl} create secret generic hidden --from-literal=a={TEXT}")
        sh(control, f"{kubectl} create configmap shown --from-literal=a=the-text-of-a-setting")
        found = sh(control, "grep -rahoE 'the-text-of-a-(secret|setting)' /var/lib/etcd | sort -u")
        self.assertEqual(found, "the-text-of-a-setting\n")
        self.assertEqual(sh(control, "cd /var/lib/kcluster/backups; stat -c %a . *.tar"), "700\n600\n")
        self.assertEqual(sh(control, "find /var/lib/kcluster/backups -printf '%y %m\\n' | sort -u"), "d 700\nf 600\n")
        kcluster(control, "etcd", "verify").check()
        self.assertIn("this cluster lacks backups off the machine", kcluster(control, "status").out)
        self.assert_has_no_failure_in_audit((control, *workers))

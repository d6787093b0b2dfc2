"""`proxy` and `registries`: machines that reach nothing but a real proxy and a real private registry."""

import base64
import unittest

import real_servers
from kclab import registry
from kclab.seed import bring_programs
from kclab.settings import CONTROL, GATEWAY, KUBERNETES
from kclab.systems import BARE, System
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.internet import NAMES, Internet
from live.ssh_site import APPLY, Site
from live.systems_test import PREPARED

WORKER = "cka-worker1"
PROXY_LOGIN = ("builder", "n0t-real.pw")
MANIFEST = "https://raw.githubusercontent.com/example/addon/v1/addon.yaml"
STATE = "find /etc/containerd /etc/kcluster /etc/apt/apt.conf.d -type f 2>/dev/null | sort | xargs sha256sum"
STARTED = "systemctl show --property=ExecMainStartTimestampMonotonic containerd"


class BehindAProxy(unittest.TestCase):
    """The control plane is bare, and gets containerd 1.6. The worker has containerd 2. Neither has an image."""

    @classmethod
    def setUpClass(cls):
        cls.lab = own_lab(cls, "livedownloads")
        cls.site = site = Site(cls.lab, ())
        cls.control = site.enlist(cls.lab.node(CONTROL).up(None, System(BARE, ssh=True, tools=True)))
        site.nodes.append(cls.control)
        cls.control.push(PREPARED, "/etc/containerd/config.toml")
        internet = Internet(cls.addClassCleanup, cls.lab, (cls.control, site.laptop), resolving=False)
        internet.publish_packages(KUBERNETES)
        internet.publish(MANIFEST, b"{apiVersion: v1, kind: ConfigMap, metadata: {name: downloaded}}")
        cls.proxy_log = cls.enterClassContext(real_servers.tinyproxy(cls.lab, 3128, PROXY_LOGIN, NAMES))
        cls.registry = cls.enterClassContext(registry.serving(cls.lab, KUBERNETES, private=True))
        site.laptop.push(cls.registry.certificate, "/root/mirror.crt")
        site.laptop.push(f"{registry.PASSWORD}\r\n".encode(), "/root/mirror.password", "0600")
        site.laptop.push(PROXY_LOGIN[1].encode(), "/root/proxy.password", "0600")
        site.laptop.push(b"wrong", "/root/wrong.password", "0600")

    def setUp(self):
        self.mirror = {
            "url": f"https://{self.registry.address}/{registry.PROJECT}",
            "caFile": "mirror.crt",
            "credentials": {"username": registry.USER, "passwordFile": "mirror.password"},
        }
        self.proxy = {
            "http": f"http://{GATEWAY}:3128",
            "credentials": {"username": PROXY_LOGIN[0], "passwordFile": "proxy.password"},
        }
        self.site.document |= {
            "proxy": self.proxy,
            "registries": [{"name": "registry.k8s.io", "mirrors": [self.mirror]}],
            "addons": [{"name": "downloaded", "manifests": MANIFEST}],
        }

    def assert_refused(self, says):
        before = [sh(node, STATE) for node in self.site.nodes]
        self.assertRegex(self.site.refused(), says)
        self.assertEqual([sh(node, STATE) for node in self.site.nodes], before)

    def test_1_a_wrong_setting_is_named_before_anything_changes(self):
        del self.site.document["addons"]
        self.proxy["https"] = self.proxy["http"]
        wrong = {"username": "someone", "passwordFile": "wrong.password"}
        for entry, key, value, says in (
            (self.proxy, "http", f"http://{GATEWAY}:3129", f"the proxy http://{GATEWAY}:3129 does not work"),
            (self.proxy, "https", f"http://{GATEWAY}:3129", f"the proxy http://{GATEWAY}:3129 does not work"),
            (self.proxy, "credentials", wrong, "the proxy .* refuses the credentials"),
            (self.mirror, "credentials", wrong, f"{self.mirror['url']} refuses the credentials"),
            (self.mirror, "credentials", None, f"{self.mirror['url']} needs credentials"),
            (self.mirror, "caFile", None, f"{self.mirror['url']}: .*certificate"),
        ):
            right, entry[key] = entry[key], value
            self.assert_refused(says)
            entry[key] = right

    def test_1b_a_proxy_whose_dns_server_ignores_unknown_names_is_accepted(self):
        log = self.enterContext(real_servers.tinyproxy(self.lab, 3130, PROXY_LOGIN, NAMES, silent_dns=True))
        self.proxy["http"] = f"http://{GATEWAY}:3130"
        self.mirror["credentials"] = None  # stops the run at the next check
        self.assert_refused(f"{self.mirror['url']} needs credentials")
        self.assertIn(f"GET {self.proxy['http']}/", log.read_text())

    def test_2_the_cluster_comes_up_and_no_password_shows(self):
        done = self.site.run(*APPLY, "-v", "1").check()
        self.assertIn("CONNECT pkgs.k8s.io:443", self.proxy_log.read_text())
        self.site.cluster.kubectl("get", "configmap", "downloaded").check()
        login = base64.b64encode(f"{registry.USER}:{registry.PASSWORD}".encode()).decode()
        secrets = (PROXY_LOGIN[1], registry.PASSWORD, login)
        kcluster(self.control, "doctor", "--to", "/root/bundle.tar")
        shown = done.out + done.err + sh(self.control, "journalctl; cat /var/log/kcluster/*; tar -xOf /root/bundle.tar")
        self.assertIn("BEGIN logins", shown)
        self.assertEqual([each for each in secrets if each in shown], [])
        self.control.push("\n".join(secrets).encode(), "/root/secrets")
        holders = sh(self.control, "grep -rlFf /root/secrets /etc /var/lib/kcluster /var/cache/kcluster /run/kcluster")
        self.assertEqual(set(sh(self.control, f"stat -c %a:%U {' '.join(holders.split())}").split()), {"600:root"})
        self.assertNotIn("_proxy", sh(self.control, "cat /etc/kubernetes/manifests/*").lower())
        self.assertEqual(self.site.apply("--skip-check"), [])

    def test_3_a_machine_that_joins_later_gets_both_and_restarts_no_other(self):
        worker = self.site.enlist(self.lab.node(WORKER).up(None, System(ssh=True)))
        bring_programs(worker, KUBERNETES)
        self.site.nodes.append(worker)
        before = sh(self.control, STARTED)
        self.assertEqual([each for each in self.site.apply() if each.startswith(CONTROL)], [])
        self.assertEqual(sh(self.control, STARTED), before)
        variables = sh(worker, "tr '\\0' '\\n' </proc/$(pgrep -x containerd)/environ")
        self.assertRegex(variables, r"NO_PROXY=.*10\.96\.0\.0/12,10\.244\.0\.0/16,192\.168\.1\.0/24")
        self.assertEqual(self.site.apply("--skip-check"), [])

    def test_4_a_mirror_without_the_images_is_named(self):
        self.mirror["url"] += "-typo"
        self.assert_refused(f"{self.mirror['url']} does not have registry.k8s.io/pause")

    def test_5_a_second_mirror_restarts_nothing_and_a_new_exception_only_the_runtime(self):
        self.site.document["registries"][0]["mirrors"].insert(0, {"url": f"http://{GATEWAY}:5999"})
        before = [sh(node, STARTED) for node in self.site.nodes]
        self.assertIn("a source of registry.k8s.io fails", self.site.run(*APPLY, "--skip-check").check().err)
        self.assertEqual([sh(node, STARTED) for node in self.site.nodes], before)
        server = sh(self.control, "pgrep -x kube-apiserver")
        self.proxy["noProxy"] = [".example.com"]
        self.site.write()
        self.assertEqual({each["restarts"] for each in result(self.site.laptop, *APPLY)["plan"]}, {"containerd"})
        self.assertEqual(sh(self.control, "pgrep -x kube-apiserver"), server)

    def test_6_the_cluster_prints_both_keys(self):
        self.site.apply("--skip-check")
        printed = sh(self.control, "kcluster config print machines")
        for text in (self.mirror["url"], self.proxy["http"], "mirror.password"):
            self.assertIn(text, printed)

    def test_6b_a_pruned_machine_keeps_no_password(self):
        worker = self.site.nodes.pop()
        login = base64.b64encode(f"{registry.USER}:{registry.PASSWORD}".encode()).decode()
        worker.push("\n".join((PROXY_LOGIN[1], registry.PASSWORD, login)).encode(), "/root/secrets")
        search = "grep -rlsFf /root/secrets /etc /var/*/kcluster /run/kcluster /proc/$(pgrep -x containerd)/environ"
        search += " || true"
        self.assertIn("/etc/containerd/config.toml", sh(worker, search))
        del self.site.machines[worker.name]
        self.site.apply("--skip-check", "--prune-nodes")
        self.assertEqual(sh(worker, search), "")
        sh(worker, "systemctl is-active containerd")

    def test_7_without_the_keys_nothing_of_them_is_left(self):
        for key in ("proxy", "registries", "addons"):
            del self.site.document[key]
        self.site.apply("--skip-check")
        for node in self.site.nodes:
            self.assertNotRegex(sh(node, STATE), "kcluster-proxy|/etc/kcluster|certs.d")
            self.assertNotIn("auth =", node.read("/etc/containerd/config.toml").decode())
            self.assertNotIn("PROXY", sh(node, "tr '\\0' '\\n' </proc/$(pgrep -x containerd)/environ"))
        self.assertEqual(self.site.apply(), [])

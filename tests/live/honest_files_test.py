"""`files` and `registries`: the plan says what happens to a machine's files, and what a mirror can serve."""

import json
import sys
import tempfile
from pathlib import Path

import real_servers
from kclab import registry
from kclab.seed import sandbox
from kclab.settings import GATEWAY, KUBERNETES, REPOSITORY
from kclab.shell import run, wait
from live.addons_test import WithAddons
from live.changes import process, result, sh
from live.ssh_site import APPLY

CONFIG, DEFAULTS = "/etc/containerd/config.toml", "/etc/default/kubelet"
TOKENS, WITH_TOKENS = f"{GATEWAY}:5444", f"{GATEWAY}:5445"


class HonestFiles(WithAddons):
    @classmethod
    def setUpClass(cls):
        cls.begin("livehonest")
        private = cls.enterClassContext(registry.serving(cls.site.lab, KUBERNETES, private=True))
        cls.serve_with_tokens(private.certificate)
        cls.site.laptop.push(private.certificate, "/root/mirror.crt")
        cls.site.laptop.push(f"\ufeff{registry.PASSWORD}\r\n  \r\n".encode(), "/root/mirror.password", "0600")
        cls.site.laptop.push(b"wrong", "/root/wrong.password", "0600")
        cls.site.apply("--skip-check")

    @classmethod
    def serve_with_tokens(cls, certificate):
        """A second registry with the private one's images."""
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for suffix in (".crt", ".key"):
            (folder / f"tls{suffix}").write_bytes(certificate.with_suffix(suffix).read_bytes())
        (folder / "password").write_text(registry.PASSWORD)
        request = "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=signer".split()
        run([*request, "-keyout", f"{folder}/signer.key", "-out", f"{folder}/signer.crt"]).check()
        config = json.loads(certificate.with_suffix(".json").read_text())
        config["http"]["addr"] = WITH_TOKENS
        trust = {"service": "lab registry", "issuer": "lab", "rootcertbundle": f"{folder}/signer.crt"}
        config["auth"] = {"token": {"realm": f"https://{TOKENS}/token", **trust}}
        (folder / "registry.json").write_text(json.dumps(config))
        inside = ["ip", "netns", "exec", cls.site.lab.switch]
        service = [sys.executable, REPOSITORY / "tests/servers/token_service.py", TOKENS, folder, registry.USER]
        for address, argv in ((TOKENS, service), (WITH_TOKENS, ["docker-registry", "serve", folder / "registry.json"])):
            cls.enterClassContext(real_servers.running([*inside, *argv], folder / f"{address}.log"))
            wait(address, 30, lambda listening=address: listening in run([*inside, "ss", "-ltn"]).out)

    def tearDown(self):
        self.site.document.pop("registries", None)
        self.set_files()

    def set_files(self, *files):
        """The plan that was carried out."""
        self.site.document["files"] = list(files)
        self.site.write()
        return result(self.site.laptop, *APPLY, "--skip-check", "--diff")

    def use_mirror(self, url, password="mirror.password"):
        mirror = {"url": url, "caFile": "mirror.crt"}
        if password:
            mirror["credentials"] = {"username": registry.USER, "passwordFile": password}
        self.site.document["registries"] = [{"name": "registry.k8s.io", "mirrors": [mirror]}]

    def test_a_new_mode_is_shown_and_a_private_files_content_is_not(self):
        sh(self.control, "echo old >/etc/public; echo old >/etc/private; chmod 644 /etc/public /etc/private")
        public = {"path": "/etc/public", "content": "new\npassword: hunter2hunter2\n", "mode": "0644"}
        done = self.set_files(public, {"path": "/etc/private", "content": "unspoken\n"})
        self.assertEqual(done["plan"][0]["action"], "update /etc/public; update /etc/private (mode 0644 to 0600)")
        self.assertIn("-old\n+new\n", done["files"][0]["diff"])
        self.assertNotRegex(json.dumps(done), "hunter2|unspoken")

    def test_an_original_comes_back_whatever_has_happened_to_the_file(self):
        names = ("deleted", "edited", "renamed")
        sh(self.control, f"cd /usr/lib; for name in {' '.join(names)}; do echo $name >$name; done; test -L /lib")
        files = [{"path": f"/usr/lib/{name}", "content": "listed\n"} for name in names]
        self.set_files(*files)
        self.site.document["files"].append(files[2] | {"path": "/lib/renamed"})
        self.assertIn("/lib/renamed is listed twice", self.site.refused("--dry-run"))
        self.set_files(*files[:2], files[2] | {"path": "/lib/renamed"})
        sh(self.control, "rm /usr/lib/deleted; echo mine >/usr/lib/edited")
        done = self.set_files()
        self.assertEqual([each["note"] for each in done["files"]], ["its original comes back"] * 3)
        self.assertEqual(sh(self.control, f"cd /usr/lib; cat {' '.join(names)}").split(), list(names))
        saved = done["warnings"][0]["warning"].rpartition(" ")[2]
        self.assertEqual(sh(self.control, f"cat {saved}"), "mine\n")

    def test_the_runtimes_file_is_proved_by_a_restart(self):
        own, server = self.control.read(CONFIG).decode(), process(self.control, "kube-apiserver")
        self.site.document["files"] = [{"path": CONFIG, "content": own + "\nthis is not TOML\n"}]
        self.assertRegex(self.site.refused(), "(?s)rolled back.*containerd does not start.*TOML")
        self.assertEqual(self.control.read(CONFIG).decode(), own)
        runtime = process(self.control, "containerd")
        done = self.set_files({"path": CONFIG, "content": own + "\n# fine\n"})
        self.assertEqual(done["plan"][0]["restarts"], "containerd")
        self.assertNotEqual(process(self.control, "containerd"), runtime)
        self.assertEqual(process(self.control, "kube-apiserver"), server)

    def test_the_kubelets_file_is_proved_by_a_restart(self):
        self.site.document["files"] = [{"path": DEFAULTS, "content": "KUBELET_EXTRA_ARGS=--none-such\n"}]
        self.assertRegex(self.site.refused(), "(?s)rolled back.*none-such")
        done = self.set_files({"path": DEFAULTS, "content": "KUBELET_EXTRA_ARGS=--v=1\n"})
        self.assertEqual(done["plan"][0]["restarts"], "kubelet")
        self.assertIn("--v=1", process(self.control, "kubelet"))

    def test_two_keys_do_not_write_one_file_but_it_can_move_between_them(self):
        hosts = "/etc/containerd/certs.d/registry.k8s.io/hosts.toml"
        self.set_files({"path": hosts, "content": "# by files\n"})
        self.use_mirror(f"https://{WITH_TOKENS}/{registry.PROJECT}")
        self.assertIn(f"both `files` and `registries` write {hosts}", self.site.refused("--dry-run"))
        self.site.document["files"] = [{"path": CONFIG, "content": self.control.read(CONFIG).decode()}]
        self.assertIn(f"both `files` and `registries` write {CONFIG}", self.site.refused("--dry-run"))
        self.set_files()
        self.assertIn(WITH_TOKENS, self.control.read(hosts).decode())
        self.assertEqual(self.set_files()["plan"], [])
        del self.site.document["registries"]
        self.set_files()
        sh(self.control, f"test ! -e {hosts}")

    def test_a_mirror_counts_only_if_it_serves_the_image_with_a_token(self):
        mirror = f"https://{WITH_TOKENS}/{registry.PROJECT}"
        for url, password, says in (
            (mirror, None, "needs credentials"),
            (mirror, "wrong.password", "refuses the credentials"),
            (f"{mirror}-typo", "mirror.password", f"does not have {sandbox(self.control)}"),
            (f"https://{TOKENS}/portal", None, "returns something other than the manifest"),
        ):
            self.use_mirror(url, password)
            self.assertIn(f"{url} {says}", self.site.refused("--dry-run"))
        self.use_mirror(f"https://{TOKENS}/hollow")
        before = self.control.read(CONFIG)
        self.assertIn("the change was rolled back", self.site.refused())
        self.assertEqual(self.control.read(CONFIG), before)
        self.use_mirror(mirror)
        self.assertEqual(self.set_files()["warnings"], [])

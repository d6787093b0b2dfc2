"""A plain HTTP registry, a chart repository, manifests by URL and edits by hand, on a cluster that encrypts Secrets."""

import json
import tempfile
from pathlib import Path

import real_servers
from kclab import host, registry
from kclab.parts.images import WEB_TAG
from kclab.settings import KUBERNETES, REPOSITORY
from kclab.shell import run, wait
from live.addons_test import HERE, WithAddons, config_map, deployment
from live.apply_together_test import ENCRYPTED
from live.changes import sh
from live.internet import Internet
from live.ssh_site import FILE

SERVER = "https://raw.githubusercontent.com/example"
CRIO_FILES = REPOSITORY / "tests/golden/cri-o"


@real_servers.required
class OtherSources(WithAddons):
    @classmethod
    def setUpClass(cls):
        cls.begin("livesources")
        cls.bring_helm("kubernetes-helm=3")
        cls.private = cls.enterClassContext(registry.serving(cls.site.lab, KUBERNETES, private=True))
        cls.enterClassContext(registry.serving_plain(cls.site.lab, KUBERNETES))
        cls.internet = Internet(cls.addClassCleanup, cls.site.lab, (cls.site.laptop,))
        listed = sh(cls.site.laptop, f"kcluster config images list --kubernetes-version {KUBERNETES}")
        cls.pause = next(image for image in listed.split() if "/pause:" in image)
        cls.plain_image = f"{registry.PLAIN_ADDRESS}/{registry.PROJECT}/{cls.pause.partition('/')[2]}"
        cls.site.settings = ENCRYPTED
        cls.site.apply("--skip-check")

    def setUp(self):
        self.site.document.pop("addons", None)

    def test_1_a_registry_without_tls_is_used_only_with_plain_http(self):
        entry = {"name": registry.PLAIN_ADDRESS, "testImage": self.plain_image}
        self.addCleanup(self.site.document.pop, "registries")
        self.site.document["registries"] = [entry]
        self.assertIn(f"it cannot pull from {registry.PLAIN_ADDRESS}", self.site.refused())
        entry["plainHTTP"] = True
        self.apply()
        self.assertIn(self.plain_image, sh(self.control, "ctr -n k8s.io images list -q").split())
        self.assertEqual(self.apply(), ([], []))

    def test_2_the_library_of_cri_o_pulls_with_the_files_that_cri_o_gets(self):
        host.provide(("skopeo",))
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for path, source in (
            ("registries.conf.d/90-kcluster.conf", CRIO_FILES / "registries.conf"),
            (f"certs.d/{self.private.address}/kcluster.crt", self.private.certificate),
        ):
            (folder / path).parent.mkdir(parents=True)
            (folder / path).write_bytes(source.read_bytes())
        script = 'mount --bind "$0" /etc/containers && exec env -i skopeo inspect --raw "$@"'
        inspect = ["ip", "netns", "exec", self.site.lab.switch, "sh", "-c", script, str(folder)]
        for image in (self.pause, self.plain_image):
            manifest = run([*inspect, f"--authfile={CRIO_FILES}/auth.json", f"docker://{image}"]).check().out
            self.assertTrue(json.loads(manifest)["layers"])
        self.assertIn("authentication required", run([*inspect, f"docker://{self.pause}"]).err)

    def test_3_helm_3_installs_and_upgrades_a_chart_from_a_repository(self):
        laptop = self.site.laptop
        for path in (HERE / "chart").rglob("*.yaml"):
            laptop.push(path, f"/root/{path.relative_to(HERE)}")
        sh(laptop, "cd /root; for v in 1.0.0 1.1.0; do helm package chart -d repo --version $v; done")
        sh(laptop, "helm repo index /root/repo")
        for name in sh(laptop, "ls /root/repo").split():
            self.internet.publish(f"{SERVER}/charts/{name}", laptop.read(f"/root/repo/{name}"))
        shop = {"name": "shop", "namespace": "shop", "chart": "shop", "repository": f"{SERVER}/charts"}
        self.site.document["addons"] = [shop]
        shop["version"] = "1.0.0"
        self.assertIn("install the add-on shop: shop 1.0.0", self.apply()[0])
        self.assertEqual(self.apply(), ([], []))
        shop["version"] = "9.9.9"
        self.assertRegex(self.site.refused(), "helm pull failed for the add-on shop: .*9.9.9")
        shop["version"] = "1.1.0"
        self.assertEqual(self.apply()[0], ["update the add-on shop: chart 1.0.0 to 1.1.0"])
        self.assertIn("shop-1.1.0", sh(laptop, "HOME=/root helm list -n shop"))
        self.assertEqual(self.get("shop", "deployment/shop", "{.status.readyReplicas}"), "1")

    def test_4_a_manifest_by_url_follows_its_content_and_is_pruned_without_it(self):
        addon = {"name": "remote", "manifests": f"{SERVER}/addon.yaml"}
        self.site.document["addons"] = [addon]
        self.assertRegex(self.site.refused(), f"{SERVER}/addon.yaml.*404")
        for value in ("1", "2"):
            self.internet.publish(addon["manifests"], json.dumps(config_map("remote", value)).encode())
            self.apply()
            self.assertEqual(self.get("default", "cm/remote", "{.data.a}"), value)
        self.internet.publish(addon["manifests"], b"<html>moved</html>")
        self.assertIn(addon["manifests"], self.site.refused("--prune"))
        self.assertEqual(self.get("default", "cm/remote", "{.data.a}"), "2")
        del self.site.document["addons"]
        self.apply("--prune")
        self.assertEqual(self.get("default", "cm/remote"), "")

    def test_5_prune_keeps_a_stateful_set_that_would_take_its_claim_with_it(self):
        database = deployment(WEB_TAG) | {"kind": "StatefulSet", "metadata": {"name": "db"}}
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
        database["spec"] |= {
            "replicas": 0,
            "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": claim}],
            "persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete"},
        }
        self.publish("db.yaml", database, config_map("db"))
        self.site.document["addons"] = [{"name": "db", "manifests": "db.yaml"}]
        self.apply()
        self.site.cluster.kubectl("scale", "statefulset/db", "--replicas=1").check()
        owner = "{.metadata.ownerReferences[0].kind}"
        wait("the claim's owner", 60, lambda: self.get("default", "pvc/data-db-0", owner) == "StatefulSet", 1)
        del self.site.document["addons"]
        said = self.site.run("apply", "-f", FILE, "--yes", "--skip-check", "--prune").check().err
        self.assertIn("StatefulSet db was not removed, because the volume claim default/data-db-0", said)
        self.assertEqual([self.get("default", name) for name in ("sts/db", "cm/db")], ["db", ""])
        self.assertEqual(self.apply(), ([], []))

    def test_6_an_edited_file_is_corrected_while_it_is_listed_and_stays_when_it_is_not(self):
        self.site.document["files"] = [{"path": "/etc/banner", "content": "listed\n"}]
        self.apply()
        sh(self.control, "echo edited >/etc/banner")
        self.assertEqual((self.apply()[0], sh(self.control, "cat /etc/banner")), (["update /etc/banner"], "listed\n"))
        sh(self.control, "echo edited >/etc/banner")
        del self.site.document["files"]
        self.apply()
        self.assertEqual((self.apply()[0], sh(self.control, "cat /etc/banner")), ([], "edited\n"))

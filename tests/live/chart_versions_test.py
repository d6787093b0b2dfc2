"""A chart with several files of CRDs from an OCI registry, with the oldest and the newest Helm of conda-forge."""

import json
from pathlib import Path

import real_servers
from kclab import registry
from kclab.settings import KUBERNETES
from live.changes import sh
from live.lived_in import LivedIn, definition, item, rows

HELMS = {"oldest": "kubernetes-helm=3.14.4", "newest": "kubernetes-helm"}
# Helm 4.2.1 to 4.2.4 report a pull on standard output. conda-forge has none of them.
CHATTY = b"""#!/bin/sh
case "$*" in *oci://*) printf 'Pulled: shop:1.0.0\\nDigest: sha256:0123\\n' ;; esac
exec /opt/helmnewest/helm "$@"
"""


@real_servers.required
class ChartVersions(LivedIn):
    @classmethod
    def setUpClass(cls):
        cls.begin("livehelms")
        laptop = cls.site.laptop
        served = cls.enterClassContext(registry.serving(cls.site.lab, KUBERNETES))
        cls.repository = f"oci://{served.address}/charts"
        laptop.push(served.certificate, "/usr/local/share/ca-certificates/registry.crt")
        sh(laptop, "update-ca-certificates")
        for name, package in HELMS.items():
            laptop.push(Path(real_servers.from_conda(package, "helm")), f"/opt/helm{name}/helm", "0755")
        laptop.push(CHATTY, "/opt/helmchatty/helm", "0755")
        cls.site.apply("--skip-check")

    def setUp(self):
        """Each test starts over itself, with its own Helm."""

    def write_chart(self, kinds):
        """As in Calico's chart, no file of crds/ begins with a separator. The last kind is a packaged subchart's."""
        sh(self.site.laptop, "rm -rf /root/shop /root/part")
        for name in ("shop", "part"):
            self.publish(f"{name}/Chart.yaml", {"apiVersion": "v2", "name": name, "version": "1.0.0"})
        for kind, path in zip(kinds, ("shop/crds/a.yaml", "shop/crds/more/b.yml", "part/crds/c.yaml"), strict=True):
            text = "".join(f"{key}: {json.dumps(value)}\n" for key, value in definition(kind).items())
            self.site.laptop.push(text.encode(), f"/root/{path}")
        self.site.laptop.push(b"These are no objects.", "/root/shop/crds/README.md")
        self.publish("shop/files/crds/example.yaml", definition("Unused"))
        self.publish("shop/templates/all.yaml", *(item(kind, "first", "example.com/v1") for kind in kinds))
        self.helm("package part --destination shop/charts")

    def assert_installs(self, kinds):
        definitions = [f"add CustomResourceDefinition/{kind.lower()}s.example.com" for kind in kinds]
        self.assertCountEqual(rows(self.run_apply()), definitions + [f"add {kind}/first" for kind in kinds])
        self.assertEqual([self.field(f"{kind}/first") for kind in kinds], ["first"] * len(kinds))

    def downloads(self):
        log = (self.site.lab.folder / "registry.log").read_text()
        return log.count(f'"GET /v2/charts/{self.space}/shop/blobs/')

    def assert_pulls_once_and_installs(self, helm):
        self.start_over(helm)
        kinds = [f"{helm.title()}{each}" for each in ("Order", "Cart", "Part")]
        self.write_chart(kinds)
        repository = f"{self.repository}/{self.space}"
        self.helm("package shop")
        self.helm(f"push shop-1.0.0.tgz {repository}")
        self.listed({"name": "shop", "namespace": self.space, "chart": f"{repository}/shop", "version": "1.0.0"})
        before = self.downloads()
        self.assert_installs(kinds)
        self.assertEqual(self.run_apply()["plan"], [])
        self.assertEqual(self.downloads() - before, 2)  # the chart and its metadata

    def test_the_plan_leaves_out_the_definitions_of_a_disabled_subchart(self):
        for helm in ("oldest", "newest"):
            self.start_over(helm)
            kinds = [f"Off{helm.title()}{each}" for each in ("Order", "Cart", "Part")]
            self.write_chart(kinds)
            part = {"name": "part", "version": "1.0.0", "condition": "part.enabled"}
            self.publish(
                "shop/Chart.yaml", {"apiVersion": "v2", "name": "shop", "version": "1.0.0", "dependencies": [part]}
            )
            self.publish("shop/templates/all.yaml", *(item(kind, "first", "example.com/v1") for kind in kinds[:2]))
            self.listed(
                {"name": "shop", "namespace": self.space, "chart": "./shop", "values": {"part": {"enabled": False}}}
            )
            self.assert_installs(kinds[:2])

    def test_the_oldest_helm(self):
        self.assert_pulls_once_and_installs("oldest")

    def test_the_newest_helm(self):
        self.assert_pulls_once_and_installs("newest")

    def test_a_helm_that_reports_its_pulls_on_standard_output(self):
        self.assert_pulls_once_and_installs("chatty")

    def test_a_directory_with_the_oldest_helm(self):
        self.start_over("oldest")
        kinds = ["LocalOrder", "LocalCart", "LocalPart"]
        self.write_chart(kinds)
        self.listed({"name": "shop", "namespace": self.space, "chart": "./shop"})
        self.assert_installs(kinds)

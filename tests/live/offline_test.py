"""From blank machines to a cluster, and through its life, with no network but ssh."""

import io
import json
import re
import shutil
import signal
import subprocess
import tarfile
import unittest
from pathlib import Path
from unittest import mock

import real_servers
from kclab import registry as real_registry
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import WEB_ARCHIVE
from kclab.settings import CACHE, CONTROL, WORKERS
from kclab.shell import wait
from kclab.systems import System
from live import image_store
from live.changes import sh
from live.clusters import own_lab
from live.offline_site import CREATE, OfflineSite, attempts_to_leave, remedy_in
from live.protected_site import FROM_FILE, RESTORE
from live.ssh_site import APPLY
from live.strike import at_action
from servers import registry, repository

PLACE = "https://raw.githubusercontent.com/example"
SHOP, TOOL = "registry.k8s.io/example/shop:1", "registry.k8s.io/example/tool:1"
POD = {"metadata": {"labels": {"app": "shop"}}, "spec": {"containers": [{"name": "web", "image": SHOP}]}}
DAEMONS = {
    "apiVersion": "apps/v1",
    "kind": "DaemonSet",
    "metadata": {"name": "shop"},
    "spec": {"selector": {"matchLabels": {"app": "shop"}}, "template": POD},
}
APT = "find /etc/apt/sources.list* /etc/apt/keyrings /var/lib/apt/lists -type f 2>/dev/null | sort | xargs sha256sum"
RECEIVING = "ls -A /var/cache/kcluster/images | grep -q ."
COLLECT = """cp /var/lib/kubelet/config.yaml /root; sed -i '/^image.*GC/d' /var/lib/kubelet/config.yaml
printf 'imageGCHighThresholdPercent: 1\nimageGCLowThresholdPercent: 0\nimageMinimumGCAge: 1ms\n' \
  >>/var/lib/kubelet/config.yaml"""


def publish_chart(internet):
    about = {"apiVersion": "v2", "name": "shop", "version": "1.0.0"}
    with tarfile.open(fileobj=(packed := io.BytesIO()), mode="w:gz") as tar:
        for name, content in (("Chart.yaml", about), ("templates/all.yaml", DAEMONS)):
            text = json.dumps(content, indent=1).encode()
            member = tarfile.TarInfo(f"shop/{name}")
            member.size = len(text)
            tar.addfile(member, io.BytesIO(text))
    internet.publish(f"{PLACE}/shop.tgz", packed.getvalue())
    index = {"apiVersion": "v1", "entries": {"shop": [about | {"urls": ["shop.tgz"]}]}}
    internet.publish(f"{PLACE}/index.yaml", json.dumps(index).encode())


@real_servers.required
class Offline(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = site = OfflineSite(cls.addClassCleanup, own_lab(cls, "liveoffline"), [CONTROL, *WORKERS])
        site.laptop.push(Path(real_servers.from_conda("kubernetes-helm", "helm")), "/usr/local/bin/helm", "0755")
        publish_chart(site.internet)
        site.internet.publish(f"{PLACE}/note.yaml", b"{apiVersion: v1, kind: ConfigMap, metadata: {name: note}}")
        registry.publish_image(site.internet.served, CACHE / WEB_ARCHIVE, SHOP)
        registry.publish_small_image(site.internet.served, TOOL)
        site.document["addons"] = [{"name": "shop", "chart": "shop", "repository": PLACE, "version": "1.0.0"}]
        site.create_bundle()
        cls.apt = sh(site.nodes[0], APT)

    def setUp(self):
        self.enterContext(self.site.internet.switched_off())

    def tearDown(self):
        for node in self.site.nodes:
            self.assertEqual((attempts_to_leave(node), sh(node, APT)), (0, self.apt), node.name)

    def follow_remedy(self, refusal):
        command = remedy_in(refusal)
        self.doCleanups()
        self.site.create_bundle(command)
        self.setUp()

    def versions(self):
        nodes = self.site.first.objects("nodes")
        server = json.loads(self.site.kubectl("get", "--raw=/version"))["gitVersion"]
        return {server, *(node["status"]["nodeInfo"]["kubeletVersion"] for node in nodes)}

    def assert_shop_runs_on(self, *names):
        def running():
            pods = json.loads(self.site.kubectl("get", "pods", "-l", "app=shop", "-o", "json"))["items"]
            return sorted(pod["spec"]["nodeName"] for pod in pods if pod["status"]["phase"] == "Running")

        wait("the chart's pods", 120, lambda: running() == sorted(names), 1)

    def test_1_what_is_altered_or_missing_is_refused_before_anything_is_installed(self):
        site = self.site
        sh(
            site.laptop,
            "cd /root; cp site.tar altered.tar; echo altered | dd of=altered.tar bs=1M seek=300 conv=notrunc",
        )
        site.document["install"] = "bundle altered.tar"
        self.assertIn("the archive is damaged", site.refused())
        site.document["install"] = "bundle site.tar"
        site.document["addons"][1:] = [{"name": "note", "manifests": f"{PLACE}/note.yaml"}]
        site.bundle["images"] = [TOOL]
        sh(site.nodes[2], "sed -i 's/^VERSION_ID=.*/VERSION_ID=13/' /usr/lib/os-release")
        said = site.refused()
        for missing in (f"the manifest {PLACE}/note.yaml", f"the image {TOOL}", "packages for debian-13/amd64"):
            self.assertIn(f"it needs {missing}", said)
        self.assertIn("--system debian-13/amd64", said)
        sh(site.nodes[2], "sed -i 's/^VERSION_ID=.*/VERSION_ID=12/' /usr/lib/os-release")
        for node in site.nodes:
            sh(node, "test ! -e /usr/bin/containerd -a ! -e /usr/local/bin/kcluster")
        self.follow_remedy(said.replace(" --system debian-13/amd64", ""))

    def test_2_an_apply_that_is_killed_in_mid_transfer_goes_on_to_a_cluster_with_its_chart(self):
        site = self.site
        control, worker, _ = site.nodes
        site.write()
        argv = site.laptop.command(["sh", "-c", 'echo $$ >/root/pid; exec kcluster "$@"', "-", *APPLY])
        with subprocess.Popen(argv, stdout=subprocess.DEVNULL) as applying:
            try:
                wait("an upload", 300, lambda: applying.poll() or control.exec(["sh", "-c", RECEIVING]).ok, 0.1)
            finally:
                site.laptop.exec(["sh", "-c", "kill -9 $(cat /root/pid)"])
        self.assertEqual(applying.returncode, -signal.SIGKILL)
        done = site.run(*APPLY).check()
        self.assertIn("check: the cluster works", done.out)
        self.assertIn("too old to pin images", done.err)
        self.assert_shop_runs_on(*WORKERS)
        site.kubectl("get", "configmap", "note")
        self.assertIn(TOOL, image_store.named(worker))
        self.assertNotIn("kube-apiserver", " ".join(image_store.named(worker)))
        self.assertEqual(sh(control, "find /var/cache/kcluster -mindepth 2 -type f -printf %f"), "Packages")
        self.assertEqual(site.apply("--dry-run"), [])

    def test_3_an_upgrade_needs_a_new_bundle_and_the_refusal_says_how_to_make_it(self):
        self.site.version = CURRENT
        said = self.site.refused()
        self.assertRegex(said, f"(?s)it needs kubelet {CURRENT[1:]}.*kube-apiserver:{CURRENT}.*--from {PREVIOUS}")
        self.follow_remedy(said)
        self.site.apply("--skip-check")
        self.assertEqual(self.versions(), {CURRENT})

    def test_4_it_is_rolled_back_after_the_kubelets_have_collected_images(self):
        """Debian 12's containerd ignores the pins, so the images of both versions have to come from the bundle."""
        old = f"registry.k8s.io/kube-proxy:{PREVIOUS}"
        for node in self.site.nodes:
            sh(node, f"{COLLECT}; systemctl restart kubelet")
        for node in self.site.nodes:  # a kubelet collects every five minutes
            wait(f"the removal of {old}", 120, lambda node=node: old not in image_store.named(node), 5)
            sh(node, "mv /root/config.yaml /var/lib/kubelet; systemctl restart kubelet")
        self.site.await_health()
        self.site.drive("upgrade", "rollback", *FROM_FILE, "--yes")
        self.assertEqual(self.versions(), {PREVIOUS})
        self.site.version = PREVIOUS

    def test_5_other_commands_reload_lost_images_before_they_restart_anything(self):
        site = self.site
        control, worker, emptied = site.nodes
        lost = {TOOL, *(name for name in image_store.named(control) if "/pause:" in name)}
        for node in (control, worker):
            image_store.ctr(node, "images", "rm", *lost).check()

        def plan_reboot(*flags):
            done = site.run("reboot", *FROM_FILE, "--dry-run", *flags).check()
            return re.findall(r"(?m)^(\S+) +load the bundle's images", done.out), done.out + done.err

        self.assertEqual(plan_reboot()[0], [CONTROL, worker.name])
        self.assertEqual(plan_reboot("--except", worker.name)[0], [CONTROL])
        self.assertEqual(plan_reboot("--if-needed")[0], [])
        with mock.patch.dict(site.document, install="bundle altered.tar"):
            self.assertRegex(plan_reboot()[1], "cannot check whether .* images: .*the archive is damaged")
        site.drive("certs", "renew", "apiserver", *FROM_FILE)
        self.assertLessEqual(lost, set(image_store.named(control)))
        self.assertEqual(plan_reboot()[0], [worker.name])
        image_store.remove_all_but(set(), emptied)
        self.assertEqual(plan_reboot()[0], [worker.name, emptied.name])
        sh(emptied, "systemctl stop containerd")  # a reboot may be the cure for this
        self.addCleanup(sh, emptied, "systemctl start containerd")
        self.assertEqual(plan_reboot()[0], [worker.name])

    def test_5b_a_worker_that_cannot_load_them_stops_all_drains_but_not_a_recovery_of_certificates(self):
        worker, spool = self.site.nodes[1], "/var/cache/kcluster/images"
        sh(worker, f"mkdir -p {spool}; mount -t tmpfs -o ro none {spool}")
        self.addCleanup(sh, worker, f"umount {spool}")
        for words, on_control in ((["reboot"], set()), (["certs", "recover"], {"recover the certificates"})):
            image_store.ctr(worker, "images", "rm", TOOL).check()
            done = self.site.run(*words, *FROM_FILE, "--yes", "--progress=json")
            self.assertFalse(done.ok)
            self.assertIn(spool, done.err)
            events = [json.loads(line) for line in done.err.splitlines() if line.startswith("{")]
            begun = {each["text"] for each in filter(at_action(""), events) if each.get("machine") == CONTROL}
            self.assertEqual(begun, on_control, done.err)

    def test_6_a_new_worker_gets_everything_from_the_same_file(self):
        self.site.nodes.append(self.site.add("cka-worker3", "192.168.1.23"))
        self.site.apply("--skip-check")
        self.assert_shop_runs_on(*WORKERS, "cka-worker3")

    def test_7_a_lost_control_plane_comes_back_on_a_blank_machine(self):
        site = self.site
        site.drive("etcd", "backup", "/root/backup.tar", "--no-encrypt", *FROM_FILE)
        self.assertEqual(attempts_to_leave(site.nodes[0]), 0)
        address = site.nodes[0].address
        site.destroy(CONTROL)
        site.nodes[0] = site.add(CONTROL, address)
        sh(site.laptop, f"ssh-keygen -R {address}")
        site.forget_neighbours()
        self.assertIn("check: the cluster works", site.run(*RESTORE, "/root/backup.tar").check().out)
        site.kubectl("get", "configmap", "note")

    def test_8_the_count_of_connections_sees_one(self):
        node = self.site.nodes.pop()
        node.exec(["timeout", "5", "bash", "-c", ": </dev/tcp/registry.k8s.io/443"])
        self.assertGreater(attempts_to_leave(node), 0)


# At CRI-O's socket containerd answers under its name, so each image that reaches CRI-O's store is passed on to it.
CRIO_UNIT = """[Service]
RuntimeDirectory=crio
ExecStart=perl /root/crio_relay.pl /run/crio/crio.sock
ExecStartPost=sh -c 'until [ -S /run/crio/crio.sock ]; do sleep 0.1; done'
ExecReload=touch /root/reloaded
[Install]
WantedBy=multi-user.target
"""
PASSING_ON = """#!/bin/sh -e
/usr/bin/skopeo "$@"
for target; do :; done
/usr/bin/skopeo copy -q "$target" docker-archive:/root/image.tar:passed.on/image:1
ctr -n k8s.io images import --no-unpack /root/image.tar
ctr -n k8s.io images tag --force passed.on/image:1 "${target#*:}"
rm /root/image.tar
"""
STORAGE = b'[storage]\ndriver = "vfs"\ngraphroot = "/var/lib/containers/storage"\nrunroot = "/run/containers/storage"\n'


class SiteWithContainerd(OfflineSite):
    system = System("debian12", ssh=True)


class OfflineCrio(unittest.TestCase):
    def use_private_mirror(self, site):
        """A real registry with a login. Only it has Kubernetes' images."""
        mirror = self.enterContext(real_registry.serving(site.lab, CURRENT, private=True))
        shutil.rmtree(site.internet.served / "registry.k8s.io")
        site.laptop.push(mirror.certificate, "/root/mirror.crt")
        site.laptop.push(real_registry.PASSWORD.encode(), "/root/mirror.password", "0600")
        login = {"username": real_registry.USER, "passwordFile": "mirror.password"}
        entry = {
            "url": f"https://{mirror.address}/{real_registry.PROJECT}",
            "caFile": "mirror.crt",
            "credentials": login,
        }
        site.document["registries"] = [{"name": "registry.k8s.io", "mirrors": [entry]}]

    def test_its_package_comes_from_the_bundle_and_the_real_skopeo_fills_its_store(self):
        site = SiteWithContainerd(self.addClassCleanup, own_lab(type(self), "liveoffcrio"), [CONTROL], CURRENT)
        (node,) = site.nodes
        repository.publish_cri_o(site.internet.served, site.internet.key, CURRENT.rpartition(".")[0], CRIO_UNIT)
        self.use_private_mirror(site)
        digest, _ = registry.publish_small_image(site.internet.served, TOOL)
        site.bundle["images"] = [TOOL, f"{TOOL}@{digest}"]
        del site.document["containerdVersion"]
        site.document |= {"runtime": "cri-o", "hooks": [{"name": "stop", "when": "beforeJoin", "run": "false"}]}
        node.push(Path(__file__).with_name("crio_relay.pl"), "/root/crio_relay.pl")
        node.push(PASSING_ON.encode(), "/usr/local/sbin/skopeo", "0755")
        node.push(STORAGE, "/etc/containers/storage.conf")
        site.create_bundle(CREATE)
        with site.internet.switched_off():
            self.assertIn("--skip-hooks stop", site.refused())
        pins = sh(node, "cat /etc/crio/crio.conf.d/05-kcluster-pinned-images.conf /root/reloaded")
        for image in (TOOL, TOOL.replace(":1", f"@{digest}"), f"registry.k8s.io/kube-apiserver:{CURRENT}"):
            sh(node, f"/usr/bin/skopeo inspect --config containers-storage:{image}")
            self.assertIn(f'"{image}"', pins)
        self.assertEqual(attempts_to_leave(node), 0)

"""`bundle create --file` with the real apt, against stand-ins for the package servers and registries behind a proxy."""

import fcntl
import json
import os
import random
import signal
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import real_servers
import schemas
from cli.pod_network_test import GITHUB, PUBLISHED, RELEASES
from extent import OPTIONAL
from kclab.settings import KCLUSTER
from kclab.shell import run, wait
from servers import proxy, registry, repository, web_server

OLD, NEW = "v1.33.4", "v1.34.3"
HOSTS = ("deb.debian.org", "pkgs.k8s.io", "download.docker.com", "download.opensuse.org", GITHUB)
REGISTRIES = ("registry.k8s.io", "registry-1.docker.io", "quay.io", "cdn.example", "mirror.example")
STORAGE, THIRD_PARTY = "storage.example", "other.example"
MANIFEST = f"https://{GITHUB}/shop/shop.yaml"
SHOP = """{apiVersion: v1, kind: Pod, metadata: {name: shop},
 spec: {initContainers: [{name: a, image: busybox}], containers: [{name: b, image: "quay.io/shop/web:1@%s"}]}}"""
MEBIBYTE = 1 << 20


def images_of(version):
    listed = run([str(KCLUSTER), "config", "images", "list", "--kubernetes-version", version])
    return listed.check().out.split()


class BundleForAFile(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.servers = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.served = served = cls.servers / "served"
        cls.key = key = repository.Key(cls.servers / "gnupg")
        cls.certificate = web_server.certify(cls.servers, (*HOSTS, *REGISTRIES, STORAGE, THIRD_PARTY))
        port = web_server.start(cls.addClassCleanup, cls.servers, "127.0.0.1", 0)
        cls.proxy = cls.enterClassContext(proxy.tunnelling(port))
        debian = {"containerd": "runc", "runc": "libc6", "iptables": "libc6", "haproxy": "", "skopeo": ""}
        debian |= {"libcurl4": ""}
        for name, depends in (debian | {"libc6": "", "emacs": ""}).items():
            repository.pack(served / repository.DEBIAN, name, "1:1.6", {}, depends, architecture="all")
        repository.pack(served / repository.DOCKER, "containerd.io", "2.2.1", {}, "libc6", architecture="all")
        repository.sign(served / repository.DOCKER, key, "bookworm")
        cls.keyring = repository.publish_debian(served, key)
        repository.publish_kubernetes(served, key, (OLD, NEW), real=False)
        for image in (*images_of(OLD), *images_of(NEW), "registry.k8s.io/etcd:3.5.32-0"):
            registry.publish_small_image(served, image)
        # As Docker Hub: it wants a token, and has its layers on another host.
        _, layer = registry.publish_small_image(served, "docker.io/library/busybox:latest")
        (served / "registry-1.docker.io/issued").write_text('{"token": "t0ken"}')
        (served / "cdn.example").mkdir()
        layer.rename(served / "cdn.example/layer")
        Path(f"{layer}.redirect").write_text("https://cdn.example/layer")
        large = random.Random(1).randbytes(3 * MEBIBYTE)
        cls.digest, cls.layer = registry.publish_small_image(served, "quay.io/shop/web:1", large)
        (served / GITHUB / "shop").mkdir(parents=True)
        (served / GITHUB / "shop/shop.yaml").write_text(SHOP % cls.digest)

    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.home / "debian-archive-keyring.gpg").write_bytes(self.keyring)
        (self.home / "tmp").mkdir()
        self.settings = {"systems": ["debian-12/amd64"], "aptMirrors": repository.DEBIAN_BY_HTTPS}
        self.document = {
            "apiVersion": "kcluster.dev/v1alpha1",
            "kind": "Machines",
            "machines": [{"name": "one", "address": "192.0.2.1", "role": "control-plane"}],
            "install": "bundle site.tar",
            "bundle": self.settings,
            "proxy": {"http": self.proxy.url},
            "addons": [{"name": "shop", "manifests": f"{MANIFEST}?token=hunter2"}],
        }
        self.requests()

    def start(self, *words, group="bundle"):
        cluster = f"apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: {NEW}\n"
        (self.home / "site.yaml").write_text(f"{json.dumps(self.document)}\n---\n{cluster}")
        variables = {"PATH": os.environ["PATH"], "HOME": str(self.home), "SSL_CERT_FILE": str(self.certificate)}
        variables["TMPDIR"] = str(self.home / "tmp")
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        return subprocess.Popen([KCLUSTER, group, *words], cwd=self.home, env=variables, **pipes)

    def bundle(self, *words, code=0):
        process = self.start(*words)
        out, self.said = process.communicate()
        self.assertEqual(process.returncode, code, self.said)
        return out

    def create(self, *flags):
        words = ["create", "-f", "site.yaml", "-o", "json", *flags]
        printed = self.bundle(*words)
        schemas.hold(["bundle", *words], printed)
        return json.loads(printed)["bundle"]

    def refused(self, *flags, code=1):
        self.bundle("create", "-f", "site.yaml", *flags, code=code)
        self.assertEqual(list(self.home.glob("*site.tar*")), [])
        return self.said

    def requests(self):
        """Since the last call: by path, the first byte that was sent."""
        log = self.servers / "requests"
        lines = log.read_text().splitlines() if log.exists() else []
        log.write_text("")
        return {path: int(first) for first, path in map(str.split, lines)}

    def names(self, made):
        return [each["name"] for each in made["images"]]

    def packages(self, made):
        return sorted(f"{each['name']} {each['version'][:-4]}" for each in made["systems"][0]["packages"])

    def test_it_holds_the_packages_with_their_dependencies_and_every_image_that_the_file_leads_to(self):
        made = self.create()
        debian = [f"{name} 1:1.6" for name in ("containerd", "haproxy", "iptables", "libc6", "libcurl4", "runc")]
        own = ["cri-tools 1.37.0", "kubectl 1.34.3", "kubelet 1.34.3", "kubernetes-cni 1.9.1"]
        own += ["containerd.io 2.2.1"]  # Debian 12's ignores pins
        self.assertEqual(self.packages(made), sorted(debian + own))
        workloads = ["docker.io/library/busybox:latest", f"quay.io/shop/web@{self.digest}"]
        self.assertCountEqual([each["name"] for each in made["images"]], images_of(NEW) + workloads)
        self.assertEqual([each["name"] for each in made["downloads"]], [MANIFEST])
        self.assertIn("the add-on shop: Pod shop pulls docker.io/library/busybox:latest at every start", self.said)
        self.assertEqual(json.loads(self.bundle("verify", "site.tar", "-o", "json"))["bundle"], made)
        with tarfile.open(self.home / "site.tar") as archive:
            self.assertNotIn(b"hunter2", archive.extractfile("manifest.json").read())

    def test_a_second_bundle_fetches_only_the_way_from_the_running_version(self):
        self.create()
        before = {path for path in self.requests() if "/blobs/" in path or path.endswith(".deb")}
        made = self.create("--from", OLD)
        self.assertEqual(before & set(self.requests()), set())
        self.assertEqual(made["upgradesFrom"], OLD)
        self.assertLess({"kubelet 1.33.4", "kubelet 1.34.3"}, set(self.packages(made)))
        wanted = {*images_of(OLD), *images_of(NEW), "registry.k8s.io/etcd:3.5.32-0"}
        self.assertLess(wanted, {each["name"] for each in made["images"]})

    def test_a_killed_run_goes_on_in_the_middle_of_a_layer_and_of_a_package(self):
        kubelet = next((self.served / repository.KUBERNETES.format(minor="v1.34")).glob("kubelet_*_amd64.deb"))
        stalls = {Path(f"{self.layer}.stall"): 2 * MEBIBYTE, Path(f"{kubelet}.stall"): 5000}
        for path, size in stalls.items():
            path.write_text(str(size))
        cache = self.home / ".cache/kcluster/sha256"
        with self.start("create", "-f", "site.yaml") as process:
            try:
                sizes = set(stalls.values())
                wait("both downloads", 120, lambda: process.poll() or unfinished_sizes(cache) >= sizes, 0.2)
            finally:
                process.kill()
                for path in stalls:
                    path.unlink()
            self.assertEqual(process.wait(), -signal.SIGKILL, process.stderr.read())
        self.create()
        self.assertEqual(self.requests()[str(self.layer.relative_to(self.served))], 2 * MEBIBYTE)
        self.bundle("verify", "site.tar")
        self.assertEqual(unfinished(cache) + unfinished(self.home), [])

    def test_damage_in_the_cache_never_gets_into_a_bundle(self):
        cache = self.home / ".cache/kcluster/sha256"
        cache.mkdir(parents=True)
        name = self.layer.name.removeprefix("sha256:")
        (cache / f".{name}.kcluster").write_bytes(b"not its beginning")
        self.create()
        (self.home / "site.tar").unlink()
        (cache / name).write_bytes(bytes(self.layer.stat().st_size))
        self.assertIn(f"{name} was damaged", self.refused())
        self.create()

    def test_an_altered_or_truncated_or_foreign_bundle_is_refused(self):
        for name in ("own", "other"):
            run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", f"{self.home}/{name}.pem"]).check()
            run(["openssl", "pkey", "-in", f"{self.home}/{name}.pem", "-pubout", "-out", f"{self.home}/{name}.pub"])
        self.settings["publicKey"] = "own.pub"
        self.assertIn("add --sign-key", self.refused(code=3))
        self.assertIn("does not belong to", self.refused("--sign-key", "other.pem", code=3))
        self.assertEqual(self.requests(), {})
        self.create("--sign-key", "own.pem")
        whole = (self.home / "site.tar").read_bytes()
        at = whole.index(self.layer.read_bytes()[:4096]) + MEBIBYTE
        for content, key, says in (
            (whole, "other.pub", "not signed with this key"),
            (whole[:at] + bytes(8) + whole[at + 8 :], "own.pub", self.layer.name.removeprefix("sha256:")),
            (whole[:at], "own.pub", "archive"),
        ):
            (self.home / "copy.tar").write_bytes(content)
            self.bundle("verify", "copy.tar", "--bundle-key", key, code=1)
            self.assertIn(says, self.said)

    def test_apply_would_refuse_an_unsigned_bundle_and_one_of_another_key(self):
        for name in ("own", "other"):
            run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", f"{self.home}/{name}.pem"]).check()
        run(["openssl", "pkey", "-in", f"{self.home}/own.pem", "-pubout", "-out", f"{self.home}/own.pub"]).check()
        for flags, says in (([], "not signed"), (["--sign-key", "other.pem"], "not signed with this key")):
            self.settings.pop("publicKey", None)
            self.create(*flags)
            self.settings["publicKey"] = "own.pub"
            self.assertIn(says, self.start("validate", "-f", "site.yaml", group="config").communicate()[1])

    def test_every_image_that_cannot_be_had_is_named_with_each_server_that_was_asked(self):
        self.settings["images"] = ["quay.io/shop/gone:1", "nothing", "no such name"]
        self.document["registries"] = [{"name": "quay.io", "mirrors": [{"url": "https://mirror.example/quay"}]}]
        said = self.refused()
        self.assertRegex(said, "gone:1.*https://mirror.example/quay: it does not have it; https://quay.io: it does not")
        self.assertRegex(said, r"(?s)no such name.*not the name of an image.*library/nothing:latest")
        registry.publish_small_image(self.served, "mirror.example/quay/shop/gone:1")
        self.settings["excludeImages"] = ["docker.io/"]
        names = [each["name"] for each in self.create()["images"]]
        self.assertEqual([name for name in names if "k8s" not in name and "@" not in name], ["quay.io/shop/gone:1"])

    def test_a_login_does_not_go_where_the_registrys_storage_wants_it(self):
        _, layer = registry.publish_small_image(self.served, "quay.io/shop/stored:1", b"in the storage")
        Path(f"{layer}.redirect").write_text(f"https://{STORAGE}/layer")
        (self.served / STORAGE).mkdir()
        (self.served / STORAGE / "challenge").write_text(f'Bearer realm="https://{THIRD_PARTY}/token"')
        (self.home / "password").write_text("hunter2")
        login = {"username": "ana", "passwordFile": "password"}
        self.document["registries"] = [{"name": "quay.io", "credentials": login}]
        self.assertIn("HTTP status 401", self.refused("--image", "quay.io/shop/stored:1"))
        self.assertEqual({STORAGE, THIRD_PARTY} & set((self.servers / "logins").read_text().split()), set())

    def test_it_waits_as_long_as_a_registry_asks_and_shows_its_message_if_that_is_too_long(self):
        _, layer = registry.publish_small_image(self.served, "quay.io/shop/busy:1")
        busy = layer.parents[1] / "manifests/1.busy"
        busy.write_text("429 21600 You have reached your pull rate limit")
        said = self.refused("--image", "quay.io/shop/busy:1")
        self.assertRegex(
            said, r'(?s)"You have reached your pull rate limit", and asks to try again in 360m.*credentials'
        )
        busy.write_text("429 2 slow down")
        (self.served / "registry-1.docker.io/issued.busy").write_text("503 0 back soon")
        self.create("--image", "quay.io/shop/busy:1")
        self.assertIn("a server asks to wait 2s", self.said)

    def test_a_registry_that_has_moved_gets_a_token_but_not_the_login(self):
        registry.publish_small_image(self.served, "docker.io/shop/moved:1")
        new, old = self.served / "registry-1.docker.io/v2/shop/moved", self.served / "quay.io/v2/shop/moved"
        for path in new.glob("*/*"):
            link = old / f"{path.relative_to(new)}.redirect"
            link.parent.mkdir(parents=True, exist_ok=True)
            link.write_text(f"https://{path.relative_to(self.served)}")
        self.assertIn("quay.io/shop/moved:1", self.names(self.create("--image", "quay.io/shop/moved:1")))

    def test_it_chooses_a_platform_as_containerd_does(self):
        _, layer = registry.publish_small_image(
            self.served, "quay.io/shop/odd:1", platforms=["amd64/v3", "amd64=arm64"]
        )
        index = json.loads((layer.parents[1] / "manifests/1").read_text())
        self.create("--image", "quay.io/shop/odd:1")
        self.assertIn("odd:1 is for linux/arm64, not for linux/amd64; it is bundled as its index says", self.said)
        with tarfile.open(self.home / "site.tar") as archive:
            held = [f"blobs/{each['digest'].replace(':', '/')}" in archive.getnames() for each in index["manifests"]]
        self.assertEqual(held, [False, True])
        self.bundle("verify", "site.tar")

    @real_servers.required
    def test_an_image_can_come_from_a_file_in_either_format(self):
        self.create()
        for kind in ("docker-archive", "oci-archive"):
            with self.subTest(kind):
                source, target = (
                    "oci-archive:site.tar:docker.io/library/busybox:latest",
                    f"{kind}:{kind}.tar:mine/app:7",
                )
                copy = [real_servers.from_conda("skopeo", "skopeo"), "--insecure-policy", "copy", source, target]
                subprocess.run(copy, cwd=self.home, check=True, capture_output=True)
                self.settings["images"] = ["mine/app:7"]
                self.assertIn("docker.io/mine/app:7", self.names(self.create("--image", f"{kind}.tar")))
                self.bundle("verify", "site.tar")
                del self.settings["images"]
        (self.home / "cut.tar").write_bytes((self.home / "oci-archive.tar").read_bytes()[:1700])
        for name in ("cut.tar", "./site.yaml", "./nothing"):
            self.bundle("create", "-f", "site.yaml", "--image", name, code=3)
            self.assertIn(f"cannot take images from {name}", self.said)

    def test_it_warns_of_what_will_not_work_behind_the_gap(self):
        def pod(name, policy):
            container = {"name": "a", "image": "quay.io/shop/web:1", "imagePullPolicy": policy}
            return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": {"containers": [container]}}

        (self.home / "own/base").mkdir(parents=True)
        (self.home / "own/kustomization.yaml").write_text("resources: [base]")
        (self.home / "own/base/kustomization.yaml").write_text(f"resources: ['{MANIFEST}?token=hunter2']")
        built = "\n---\n".join(json.dumps(each) for each in (pod("first", "IfNotPresent"), pod("second", "Always")))
        (self.home / "kubectl").write_text(f"#!/bin/sh\necho '{built}'")
        (self.home / "kubectl").chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.home}:{os.environ['PATH']}"))
        self.document["addons"] = [{"name": "own", "manifests": "own"}]
        self.settings["images"] = ["busybox"]
        self.create()
        for says in ("Pod second pulls", f"base downloads {MANIFEST}, which", "names docker.io/library/busybox:latest"):
            self.assertIn(says, self.said)
        self.assertNotRegex(self.said, "Pod first|hunter2")

    def test_it_goes_where_a_link_leads_with_the_umask_and_a_second_writer_is_refused(self):
        (self.home / "disk").mkdir()
        (self.home / "site.tar").symlink_to("disk/site.tar")
        self.addCleanup(os.umask, os.umask(0o077))
        with (self.home / "disk/.site.tar.kcluster").open("w") as others:
            fcntl.flock(others, fcntl.LOCK_EX)
            self.bundle("create", "-f", "site.yaml", code=1)
            self.assertIn("another process is writing it", self.said)
        self.create()
        self.assertTrue((self.home / "site.tar").is_symlink())
        self.assertEqual((self.home / "disk/site.tar").stat().st_mode & 0o777, 0o600)

    def test_it_removes_the_private_directories_of_killed_runs_and_no_others(self):
        left, used = (self.home / f"tmp/kcluster-helm-{digit * 16}" for digit in "01")
        for directory in (left, used, self.home / "tmp/kcluster-helm-notes"):
            directory.mkdir(parents=True)
            (directory / "environment").write_text("https_proxy=http://ana:hunter2@proxy")
        with (used / ".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.create()
        self.assertEqual(sorted(os.listdir(self.home / "tmp")), [used.name, "kcluster-helm-notes"])

    def test_validate_with_config_downloads_nothing(self):
        self.document |= {"podNetwork": MANIFEST, "install": "packages"}
        out, said = self.start("validate", "--config", "site.yaml", group="config").communicate()
        self.assertEqual((out, self.requests()), ("ok\n", {}), said)

    def test_packages_need_the_distributions_key_and_an_existing_version(self):
        self.assertRegex(self.refused("--from", "v1.33.9"), "apt cannot install kubelet=1.33.9")
        (self.home / "debian-archive-keyring.gpg").write_bytes(repository.Key(self.home / "gnupg").gpg("--export"))
        # apt passes on the words of gpgv, or since Debian 13 those of sqv.
        self.assertRegex(self.refused(), r"(?s)could not read the lists.*(NO_PUBKEY|Missing key)")

    def test_a_newer_containerd_comes_from_docker_and_cri_o_comes_with_skopeo(self):
        self.document["containerdVersion"] = "2"
        repository.publish_cri_o(self.served, self.key, "v1.34")
        wanted = {"containerd 1:1.6", "containerd.io 2.2.1", "cri-o 1.34.0", "skopeo 1:1.6"}
        self.assertLess(wanted, set(self.packages(self.create("--runtime", "cri-o"))))

    def test_a_containerd_that_ignores_pins_is_the_only_one_just_if_the_file_asks_for_it(self):
        docker = self.served / repository.DOCKER
        self.addCleanup(docker.rename(docker.with_name("away")).rename, docker)
        self.assertRegex(self.refused(), '(?s)download.docker.com.*try: .*containerdVersion: "1.6"')
        self.document["containerdVersion"] = "1.6"
        self.assertEqual([each for each in self.packages(self.create()) if "containerd" in each], ["containerd 1:1.6"])

    def test_a_key_that_its_project_has_let_expire_is_the_repositorys_fault(self):
        published = self.served / repository.KUBERNETES.format(minor="v1.34") / "Release.key"
        self.addCleanup(published.write_bytes, self.key.current)
        published.write_bytes(self.key.expired)
        self.assertIn("try: the fault is with the repository https://pkgs.k8s.io/", self.refused())

    @real_servers.required
    def test_it_holds_the_images_of_hooks_that_only_an_upgrade_has_or_that_have_no_name(self):
        def hook(name, metadata):
            registry.publish_small_image(self.served, f"quay.io/shop/{name}:1")
            pod = {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"image": f"quay.io/shop/{name}:1"}]}}
            return json.dumps(pod | {"metadata": metadata | {"annotations": {"helm.sh/hook": "pre-upgrade"}}}, indent=1)

        templates = self.home / "chart/templates"
        templates.mkdir(parents=True)
        (self.home / "chart/Chart.yaml").write_text("{apiVersion: v2, name: shop, version: 1.0.0}")
        (templates / "a.yaml").write_text(f"{{{{if .Release.IsUpgrade}}}}{hook('migrate', {'name': 'a'})}{{{{end}}}}")
        (templates / "b.yaml").write_text(hook("unnamed", {"generateName": "b-"}))
        (self.home / "helm").symlink_to(real_servers.from_conda("kubernetes-helm", "helm"))
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.home}:{os.environ['PATH']}"))
        self.document["addons"] = [{"name": "shop", "chart": "./chart"}]
        self.assertLess({"quay.io/shop/migrate:1", "quay.io/shop/unnamed:1"}, set(self.names(self.create())))

    def test_each_architecture_gets_its_own_packages_and_images(self):
        place = self.served / repository.KUBERNETES.format(minor="v1.34")
        for name, version in (("kubelet", NEW[1:]), ("kubectl", NEW[1:]), ("cri-tools", "1.34.0")):
            repository.pack(place, name, version, {}, architecture="arm64")
        repository.sign(place, self.key)
        registry.publish_small_image(self.served, "quay.io/shop/intel:1", platforms=["amd64"])
        flags = ["--system", "debian-12/arm64"]
        self.assertIn("not available for linux/arm64", self.refused(*flags, "--image", "quay.io/shop/intel:1"))
        amd64, arm64 = ({each["name"] for each in system["packages"]} for system in self.create(*flags)["systems"])
        self.assertEqual((amd64 - arm64, arm64 - amd64), ({"kubernetes-cni"}, set()))
        self.assertIn("linux/amd64, linux/arm64", self.bundle("verify", "site.tar"))

    @unittest.skipUnless(PUBLISHED.is_dir(), f"{OPTIONAL}the published manifests are not in ../shared/manifests")
    def test_calico_by_name_brings_the_images_that_only_its_operator_names(self):
        place = self.served / GITHUB / RELEASES["calico-v3.32.1"]
        place.mkdir(parents=True)
        for path in (PUBLISHED / "calico-v3.32.1").iterdir():
            (place / path.name).write_bytes(path.read_bytes())
        self.document["podNetwork"] = "calico:v3.32.1"
        said = self.refused()
        for image in ("tigera/operator:v1.42.3", "calico/node:v3.32.1", "calico/whisker:v3.32.1"):
            self.assertIn(f"quay.io/{image}", said)

    def test_bad_input_is_refused_before_any_download(self):
        run(["tar", "-cf", str(self.home / "backup.tar"), "-C", str(self.servers), "tls.crt"]).check()
        for flags, says in (
            (["--to", "backup.tar"], "exists, and is not a bundle"),
            (["--from", "v1.35.0"], "is newer than the file's v1.34.3"),
            (["--from", "stable"], 'invalid version "stable"'),
            (["--system", "fedora-41/amd64"], "ubuntu-24.04"),
            (["--to", "site.yaml"], "exists, and is not a bundle"),
            (["--kubernetes-version", NEW], "excludes"),
        ):
            self.assertIn(says, self.refused(*flags, code=3))
        del self.document["install"]
        self.assertIn("add `install: bundle site.tar`", self.refused(code=3))
        self.assertEqual(self.requests(), {})


def unfinished(folder):
    return list(folder.glob(".*.kcluster"))


def unfinished_sizes(folder):
    try:
        return {each.stat().st_size for each in unfinished(folder)}
    except FileNotFoundError:  # one has just been finished
        return set()

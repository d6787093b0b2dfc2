"""Builds a release from the history, runs it on real nodes, and keeps what it stores; see recording.py."""

import argparse
import json
import re
import tempfile
from contextlib import ExitStack
from pathlib import Path
from unittest import mock

import real_servers
from kclab import Lab, Node, host
from kclab.cluster import Cluster, configured
from kclab.jobs import build_parts
from kclab.parts import released
from kclab.parts.chosen import CURRENT, PREVIOUS, node_parts
from kclab.parts.versions import (
    FIFTH_RELEASE,
    FIRST_RELEASE,
    FOURTH_RELEASE,
    PREBUILT,
    RELEASES,
    SECOND_RELEASE,
    SIXTH_RELEASE,
)
from kclab.seed import bring_images
from kclab.settings import CACHE, CONTROL, WORKERS
from kclab.shell import LabError, run, say, wait
from live import false_images
from live.changes import sh
from live.clusters import booted
from live.internet import Internet
from live.offline_site import CREATE, KEYS
from live.protected_site import FROM_FILE, PREFIX, RESTORE, ProtectedSite
from live.ssh_site import APPLY, VIRTUAL_IP
from live.strike import Moment, at_action, at_phase, strike
from released.recording import (
    BUNDLED_IMAGE,
    BUNDLED_MANIFEST,
    CHANGE,
    HOOKED,
    INIT,
    KEY,
    REBOOT,
    RECORDED_TWICE,
    ROTATE,
    UNDONE,
    WITH_BUNDLE,
    archive,
    upgrade_to,
)
from servers import registry, repository

STORED = """etc/kubernetes etc/kcluster etc/cni etc/motd etc/systemd/system/k* etc/systemd/system/*.wants/kcluster*
var/lib/kcluster var/lib/etcd* var/lib/kubelet/*.yaml var/lib/kubelet/*.env var/lib/kubelet/pki/kubelet-client*
root/[a-z]*""".split()
LONG_LIVED = """certificateValidityPeriod: 438000h
caCertificateValidityPeriod: 438000h
controllerManager: {extraArgs: [{name: cluster-signing-duration, value: 438000h}]}"""
LEAST_LIFETIME = 9 * 365 * 86400
LOADER = "/lib64/ld-linux-x86-64.so.2"  # started through it, kcluster bundles this small file instead of itself
ADDON = b"{apiVersion: v1, kind: ConfigMap, metadata: {name: of-the-addon, namespace: default}}"
PHASE = f"""{{apiVersion: kcluster.dev/v1alpha1, kind: Phase, name: own, command: reconfigure apply, before: health,
run: "true", undo: touch {UNDONE}}}"""


class Recorder:
    def __init__(self, commit: str, directory: Path, lab: Lab) -> None:
        self.commit, self.directory, self.lab = commit, directory, lab
        self.program = CACHE / released.program(commit)
        self.old, self.new = (PREVIOUS, CURRENT) if commit in RECORDED_TWICE else PREBUILT
        (directory / "versions.json").write_text(json.dumps([self.old, self.new]))
        self.cluster = Cluster(lab, lab.node(CONTROL))
        self.node = self.cluster.control
        build_parts([commit, *node_parts(self.old, self.new)], CACHE / "log").check()

    def since(self, release: str) -> bool:
        return RELEASES.index(self.commit) >= RELEASES.index(release)

    def bring_libraries(self, node: Node) -> None:
        """The quick build of a release does not carry its libraries, as the package does."""
        needed = re.findall(r"=> (/\S+)", run(["ldd", str(self.program)]).check().out)
        for path in sh(node, f"for path in {' '.join(needed)}; do test -e $path || echo $path; done").split():
            node.push(Path(path), path)

    def keep(self, state: str, node: Node) -> None:
        say(f"keeping the state {state}")
        root, target = Path(f"/proc/{node.leader()}/root"), self.directory / state
        target.mkdir()
        node.pause()
        paths = [str(path.relative_to(root)) for pattern in STORED for path in root.glob(pattern)]
        run(["env", "-C", str(root), "cp", "--archive", "--sparse=always", "--parents", *paths, str(target)]).check()
        node.resume()
        for path in (*target.glob("etc/kubernetes/**/*.crt"), *target.glob("var/lib/kubelet/pki/*[0-9].pem")):
            if not run(["openssl", "x509", "-in", str(path), "-checkend", str(LEAST_LIFETIME)]).ok:
                raise LabError(f"{path} expires too soon for a stored test")

    def kcluster(self, command: str) -> None:
        sh(self.node, f"kcluster {command}")

    def store(self, name: str) -> None:
        self.cluster.kubectl("create", "secret", "generic", name, f"--from-literal=value={name}").check()

    def kill(self, node: Node, words: list[str], moment: Moment) -> None:
        struck = strike(node, ["kcluster", *words, "--progress=json"], moment)
        if not struck.killed:
            raise LabError(f"{words} ended by itself: {struck.words}")

    def interrupt(self, state: str, command: str, phase: str) -> None:
        """Keeps the state at that phase, and lets the release finish."""
        self.kill(self.node, command.split(), at_phase(phase))
        self.keep(state, self.node)
        if (self.commit, state) == (FIRST_RELEASE, "upgrade"):
            return  # its last state; it would roll back if it met etcd restarting
        self.kcluster(command)
        self.cluster.wait_settled()

    def small_bundle(self) -> None:
        """Its images hold a line of text."""
        flags = f"--kubernetes-version {self.old} --image-repository small.test"
        for image in sh(self.node, f"kcluster config images list {flags}").split():
            false_images.pack(self.node, self.directory / "versions.json", image)
        flag = "--to" if self.since(SIXTH_RELEASE) else "--output"
        sh(self.node, f"{LOADER} /usr/bin/kcluster bundle create {flags} {flag} bundle.tar")

    def small_site_bundle(self, site: ProtectedSite, stack: ExitStack) -> None:
        """A signed bundle of version 2, and the release's list of its contents. Its packages are placeholders."""
        internet = Internet(stack.callback, self.lab, [site.laptop])
        for name in ("containerd", "iptables", "haproxy", "libcurl4"):
            repository.pack(internet.served / repository.DEBIAN, name, "2.0", {})
        site.laptop.push(repository.publish_debian(internet.served, internet.key), "/root/debian-archive-keyring.gpg")
        repository.publish_kubernetes(internet.served, internet.key, [self.new], real=False)
        registry.publish_small_image(internet.served, BUNDLED_IMAGE)
        internet.publish(BUNDLED_MANIFEST, ADDON.replace(b"of-the-addon", b"of-the-bundle"))
        with mock.patch.dict(site.document, WITH_BUNDLE):
            site.write()
        sh(site.laptop, f"{KEYS}; {LOADER} /usr/bin/{CREATE} -o json >site.json; rm sign.pem")

    def apply_without_a_worker(self, site: ProtectedSite) -> None:
        """The cluster notes what that worker still needs."""
        worker = {"name": WORKERS[0], "address": self.lab.node(WORKERS[0]).address, "role": "worker"}
        with mock.patch.dict(site.machines, {WORKERS[0]: worker}):
            site.run(*APPLY, "--except", WORKERS[0]).check()

    def on_a_node(self) -> None:
        booted(self.lab, CONTROL, self.old)
        bring_images(self.node, self.new)
        self.bring_libraries(self.node)
        self.node.push(self.program, "/usr/bin/kcluster", "0755")
        self.node.push(bytes(range(32)), "/root/key", "0600")
        config = configured(self.node, self.old).replace(b"\nnetworking:", f"\n{LONG_LIVED}\nnetworking:".encode())
        self.node.push(config, "/root/cluster.yaml")
        self.interrupt("init", INIT, "kubelet-start")
        self.store("old")
        self.kcluster("etcd backup /root/plain.tar")
        self.kcluster(f"etcd backup /root/sealed.tar --encrypt {KEY}")
        self.small_bundle()
        self.store("meanwhile")
        self.interrupt("restore", "etcd restore /root/plain.tar --force", "etcd")
        sh(self.node, "rm /root/*.tar")
        if self.since(FOURTH_RELEASE):
            self.node.push(PHASE.encode(), "/etc/kcluster/phases.d/own.yaml")
        if self.commit != FIRST_RELEASE:
            self.interrupt("change", CHANGE, "health")
        if self.since(FIFTH_RELEASE):
            self.kcluster(f"{upgrade_to(self.new)} --defer-addons")
            self.keep("deferred", self.node)
            self.kcluster("upgrade rollback --yes")
            self.cluster.wait_settled()
        self.interrupt("upgrade", upgrade_to(self.new), "control-plane/health")
        if self.commit != FIRST_RELEASE:
            self.kcluster(f"{ROTATE} front-proxy")
            self.keep("rotation", self.node)

    def from_a_file(self, stack: ExitStack) -> None:
        site = ProtectedSite(self.lab, (CONTROL,), self.new)
        site.declines_firewall = False  # up to 0.4.0 there is no such key
        for node in (site.laptop, self.node):
            self.bring_libraries(node)
        site.laptop.push(self.program, "/usr/bin/kcluster", "0755")
        site.settings = LONG_LIVED
        if self.since(FOURTH_RELEASE):
            site.settings += "\ncontrolPlaneEndpoint: 127.0.0.1:7445"
            site.document["podNetwork"] = "vxlan"
            site.document["hooks"] = [{"name": "own", "when": "afterReady", "run": f"touch {HOOKED}"}]
        else:
            site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        site.machines[CONTROL]["labels"] = {"disk": "ssd"}
        if self.commit != SECOND_RELEASE:
            site.laptop.push(ADDON, "/root/addon.yaml")
            self.node.push(b"the user's own\n", "/etc/motd")
            site.document["addons"] = [{"name": "sample", "manifests": ["addon.yaml"]}]
            site.document["files"] = [{"path": "/etc/motd", "content": "managed\n"}]
        site.run(*APPLY).check()
        self.cluster.wait_settled()
        self.store("old")
        if self.since(FIFTH_RELEASE):
            self.small_site_bundle(site, stack)
            self.apply_without_a_worker(site)
            site.write()
        self.keep("laptop", site.laptop)
        if self.commit == SECOND_RELEASE:
            self.keep("applied", self.node)
        else:
            self.reboot_and_recover(site, stack)

    def reboot_and_recover(self, site: ProtectedSite, stack: ExitStack) -> None:
        def once_cordoned(event: dict[str, str]) -> bool:
            if at_action("drain")(event):
                wait("the cordon", 30, lambda: self.cluster.objects("nodes")[0]["spec"].get("unschedulable"))
            return at_action("drain")(event)

        self.kill(site.laptop, REBOOT, once_cordoned)
        self.keep("applied", self.node)
        site.run(*REBOOT).check()
        site.protect(stack.enter_context)
        if self.since(FOURTH_RELEASE):
            keygen = real_servers.from_debian("age", "age-keygen")
            identity = run([keygen]).check().raw
            site.laptop.push(identity, "/root/backup.key", "0600")
            site.laptop.push(run([keygen, "-y"], identity).check().raw, "/root/backup.pub")
        site.run("etcd", "backup", *FROM_FILE).check()
        self.store("later")
        self.kill(site.laptop, RESTORE, at_action("build"))
        self.keep("recovery", self.node)
        for name in ("backup.key", "backup.pub"):
            (self.directory / "laptop/root" / name).write_bytes(site.laptop.read(name))
            (self.directory / "laptop/root" / name).chmod(0o600)
        site.store.rclone("copy", f"store:{real_servers.BUCKET}/{PREFIX}", str(self.directory / "bucket")).check()


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/record-release", description=__doc__)
    parser.add_argument("commit", choices=RELEASES)
    commit = parser.parse_args().commit
    host.prepare()
    lab = Lab(f"record{commit}")
    with tempfile.TemporaryDirectory() as directory, ExitStack() as stack:
        lab.down()
        stack.callback(lab.down)
        recorder = Recorder(commit, Path(directory), lab)
        recorder.on_a_node()
        lab.down()
        if commit != FIRST_RELEASE:
            recorder.from_a_file(stack)
        run(
            ["tar", "--sparse", "--sort=name", "-I", "xz -9", "-cf", str(archive(commit)), "-C", directory, "."]
        ).check()


if __name__ == "__main__":
    main()

"""Signed apt repositories laid out as the projects' own are, with packages that behave like theirs."""

import hashlib
import shutil
import tempfile
from email.utils import formatdate
from pathlib import Path

from kclab import host
from kclab.parts.versions import CONTAINERD as CONTAINERD_VERSION
from kclab.settings import CACHE, CONTAINERD, PACKAGE
from kclab.shell import run

KUBERNETES = "pkgs.k8s.io/core:/stable:/{minor}/deb"
CRI_O = "download.opensuse.org/repositories/isv:/cri-o:/stable:/{minor}/deb"
DOCKER = "download.docker.com/linux/debian"
DEBIAN = "deb.debian.org/debian"
DEBIAN_BY_HTTPS = {"http://deb.debian.org": "https://deb.debian.org"}  # for bundle.aptMirrors
KUBELET_UNIT = "usr/lib/systemd/system/kubelet.service"
CONTAINERD_UNIT = "usr/lib/systemd/system/containerd.service"
PLACEHOLDER = "#!/bin/sh\necho 'this is only a placeholder' >&2\nexit 1\n"
CRIO_UNIT = """[Service]
RuntimeDirectory=crio
ExecStart=socat UNIX-LISTEN:/run/crio/crio.sock,fork EXEC:true
[Install]
WantedBy=multi-user.target
"""


class Key:
    """As the Kubernetes key: `expired` is a copy from before its lifetime was extended."""

    def __init__(self, home):
        host.provide(("gpg", "gpg-agent"))
        home.mkdir(mode=0o700)
        self.home = home
        then = ("--faked-system-time=20200101T000000", "--passphrase=")
        self.gpg(*then, "--quick-generate-key", "packages@example.org", "rsa2048", "sign", "1y")
        self.expired, self.expired_binary = self.gpg("--armor", "--export"), self.gpg("--export")
        listed = self.gpg("--with-colons", "--list-keys").decode().splitlines()
        self.gpg("--quick-set-expire", next(line for line in listed if line.startswith("fpr")).split(":")[9], "2y")
        self.current = self.gpg("--armor", "--export")

    def gpg(self, *words, stdin=None):
        try:
            return run(["gpg", "--homedir", str(self.home), "--batch", "--quiet", *words], stdin).check().raw
        finally:
            run(["gpgconf", "--homedir", str(self.home), "--kill", "gpg-agent"])


def pack(target, name, version, files, depends="", replaces="", overwritten=(), architecture="amd64", recommends=""):
    """`files` maps paths to texts or to files of this machine. Those with text in /etc are configuration files, unless
    they are `overwritten`."""
    target.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch)
        root.chmod(0o755)
        control = f"Package: {name}\nVersion: {version}-1.1\nArchitecture: {architecture}\n"
        control += "Maintainer: a <a@example.org>\n"
        if replaces:
            control += "".join(f"{field}: {replaces}\n" for field in ("Conflicts", "Replaces", "Provides"))
        if recommends:
            control += f"Recommends: {recommends}\n"
        own = {
            "DEBIAN/control": control + (f"Depends: {depends}\n" if depends else "") + f"Description: {name}\n",
            "DEBIAN/conffiles": "".join(
                f"/{path}\n" for path in files if path.startswith("etc/") and files[path] and path not in overwritten
            ),
        }
        for path, content in (files | own).items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_bytes(content.read_bytes() if isinstance(content, Path) else content.encode())
            (root / path).chmod(0o755 if "/bin/" in path or path == "DEBIAN/postrm" else 0o644)
        run(["dpkg-deb", "-Znone", "--root-owner-group", "--build", scratch, str(target)]).check()


def sign(folder, key, suite="", component="stable"):
    """Indexes the packages of a flat repository, or of that suite and component."""
    entries = []
    for deb in sorted(folder.glob("*.deb")):
        digest = hashlib.sha256(deb.read_bytes()).hexdigest()
        fields = run(["dpkg-deb", "--field", str(deb)]).check().out
        entries.append(f"{fields}Filename: {deb.name}\nSize: {deb.stat().st_size}\nSHA256: {digest}\n")
    packages = "\n".join(entries).encode()
    top = folder / "dists" / suite if suite else folder
    indexes = [f"{component}/binary-{each}/Packages" for each in ("amd64", "arm64")] if suite else ["Packages"]
    release = (f"Suite: {suite}\n" if suite else "") + f"Date: {formatdate(usegmt=True)}\nSHA256:\n"
    for index in indexes:
        (top / index).parent.mkdir(parents=True, exist_ok=True)
        (top / index).write_bytes(packages)
        release += f" {hashlib.sha256(packages).hexdigest()} {len(packages)} {index}\n"
    (top / "InRelease").write_bytes(key.gpg("--clearsign", stdin=release.encode()))
    (folder / ("gpg" if suite else "Release.key")).write_bytes(key.current)


def publish_debian(served, key):
    """Debian 12's three suites, of which the first has the packages that are in served/DEBIAN. Returns the keyring."""
    sign(served / DEBIAN, key, "bookworm", "main")
    for place, suite in ((DEBIAN, "bookworm-updates"), (f"{DEBIAN}-security", "bookworm-security")):
        with tempfile.TemporaryDirectory() as empty:
            sign(Path(empty), key, suite, "main")
            shutil.copytree(Path(empty, "dists"), served / place / "dists", dirs_exist_ok=True)
    return key.gpg("--export")


def publish_kubernetes(served, key, versions, real=True, place=KUBERNETES):
    """With `real` the packages hold the lab's kubelet and kubectl. crictl is always a placeholder."""
    folders = set()
    for version in versions:
        folder, number = served / place.format(minor=version.rpartition(".")[0]), version[1:]
        folders.add(folder)
        program = {
            name: CACHE / "bin" / f"kubernetes-{version}" / name if real else PLACEHOLDER
            for name in ("kubelet", "kubectl")
        }
        kubelet = {
            "usr/bin/kubelet": program["kubelet"],
            KUBELET_UNIT: PACKAGE / "kubelet" / KUBELET_UNIT,
            "etc/default/kubelet": f"# {number}\nKUBELET_EXTRA_ARGS=\n",
            "etc/kubernetes/manifests/.kubelet-keep": "",
            "var/lib/kubelet/.kubelet-keep": "",
        }
        pack(folder, "kubelet", number, kubelet, "kubernetes-cni", recommends="iptables")
        pack(folder, "kubectl", number, {"usr/bin/kubectl": program["kubectl"]})
    for folder in folders:
        pack(folder, "kubernetes-cni", "1.9.1", {"etc/cni/net.d/.kubernetes-cni-keep": ""})
        pack(folder, "cri-tools", "1.37.0", {"usr/bin/crictl": PLACEHOLDER})
        sign(folder, key)


def publish_containerd(served, key, runc, suite="bookworm"):
    """As Docker packages it: with runc, CRI switched off, and a unit without a limit of open files."""
    unit = (PACKAGE / "built" / CONTAINERD_UNIT).read_text().replace("/usr/local/bin", "/usr/bin")
    files = {
        **{f"usr/bin/{program.name}": program for program in (CACHE / "bin" / CONTAINERD).iterdir()},
        "usr/bin/runc": runc,
        CONTAINERD_UNIT: "".join(line for line in unit.splitlines(keepends=True) if "LimitNOFILE" not in line),
        "etc/containerd/config.toml": 'disabled_plugins = ["cri"]\n',
    }
    pack(served / DOCKER, "containerd.io", CONTAINERD_VERSION, files, replaces="containerd, runc")
    sign(served / DOCKER, key, suite)


def publish_cri_o(served, key, minor, unit=CRIO_UNIT):
    """CRI-O itself is not available. By default its unit listens on CRI-O's socket, and answers nothing. Like the real
    package, it overwrites two files in /etc, restarts a running CRI-O, and has moved its crun at some point."""
    folder = served / CRI_O.format(minor=minor)
    crun = "usr/libexec/crio/crun" if minor >= "v1.34" else "usr/bin/crio-crun"
    overwritten = {
        "etc/crio/crio.conf.d/10-crio.conf": f'# {minor}\n[crio.runtime.runtimes.crun]\nruntime_path = "/{crun}"\n',
        "etc/crio/policy.json": '{"default": [{"type": "insecureAcceptAnything"}]}\n',
    }
    searched = '"docker.io"' if minor >= "v1.34" else '"docker.io", "quay.io"'
    files = {
        "usr/bin/crio": f"#!/bin/sh\necho 'crio version {minor[1:]}.0'\n",
        crun: PLACEHOLDER,
        "usr/lib/systemd/system/crio.service": unit,
        "etc/cni/net.d/10-crio-bridge.conflist.disabled": "{}\n",
        "etc/containers/registries.conf.d/crio.conf": f"unqualified-search-registries = [{searched}]\n",
        "etc/crictl.yaml": "runtime-endpoint: unix:///var/run/crio/crio.sock\n",
        "DEBIAN/postrm": '#!/bin/sh\n[ "$1" != upgrade ] || systemctl try-restart crio.service\n',
    }
    pack(folder, "cri-o", f"{minor[1:]}.0", files | overwritten, overwritten=overwritten)
    sign(folder, key)

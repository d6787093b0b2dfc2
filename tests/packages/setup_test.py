"""setup-container.sh and setup-kubetools.sh in a fresh root with a network of its own: the real apt, dpkg and
containerd, and a stand-in for the package servers. stub.sh stands for what needs a running systemd."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from kclab.parts import cache, others
from kclab.parts.part import ensure
from kclab.settings import CACHE, CONTAINERD
from kclab.systems import BARE, System
from packages.made import LIMIT, ROOT
from servers import repository, web_server

HERE = Path(__file__).resolve().parent
SCRIPTS = ["setup-common.sh", "setup-container.sh", "setup-kubetools.sh", "upgrade-runtime.sh", "update-packages.sh"]
STUBS = ["systemctl", "modprobe", "swapoff"]
HOSTS = ["pkgs.k8s.io", "download.opensuse.org", "download.docker.com", "mirror.example"]
MIRROR = "mirror.example/kubernetes/core/stable/{minor}/deb"
BEGIN = f"""export PATH=/given/bin:/given:$PATH CURL_CA_BUNDLE=/given/tls.crt
echo 127.0.0.1 {" ".join(HOSTS)} >>/etc/hosts
echo 'Acquire::https::CaInfo "/given/tls.crt";' >/etc/apt/apt.conf.d/given
mkdir -p /tmp/state /etc/apt/keyrings
touch /tmp/calls
""" + """files() { find /etc /usr /opt -type f -printf '%p %T@\\n' | sort; }
again() { # a second run calls nothing and writes nothing
  : >/tmp/calls
  files >/tmp/before
  "$@" >/tmp/said
  files | cmp /tmp/before && [ ! -s /tmp/calls ] && echo 'nothing changed'
}
quietly() { "$@" >/tmp/said 2>&1 || { cat /tmp/said; exit 1; }; }
versions() { dpkg-query -W -f '${Package} ${Version} ${db:Status-Want}\\n' "$@"; }
join_cluster() { touch /etc/kubernetes/kubelet.conf; }
"""


class InFreshRoot(unittest.TestCase):
    system = System(BARE, tools=True)

    @classmethod
    def setUpClass(cls):
        if os.geteuid():
            raise unittest.SkipTest("only root can mount a fresh root file system")
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.given = Path(scratch.name)
        cls.given.chmod(0o755)  # apt downloads as another user
        (cls.given / "bin").mkdir()
        for name in SCRIPTS:
            shutil.copy(ROOT / "scripts/node" / name, cls.given)
        for name in STUBS:
            shutil.copy(HERE / "stub.sh", cls.given / "bin" / name)
        web_server.certify(cls.given, HOSTS)

    def run_there(self, script: str, exit: int = 0) -> str:
        serve = 'ip link set lo up; read -r _ < <(python3 "$0" 127.0.0.1 443 "$4" 2>/dev/null); "$@"'
        root = ":".join(map(str, self.system.folders()))
        done = subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "bash", "-c", serve,
                               web_server.__file__, str(HERE / "fresh_root.sh"), root, BEGIN + script, str(self.given)],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=LIMIT)
        self.assertEqual(done.returncode, exit, done.stdout)
        return done.stdout


class Packages(InFreshRoot):
    """With Debian 12's apt."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        served, key = cls.given / "served", repository.Key(cls.given / "gnupg")
        repository.publish_kubernetes(served, key, ("v1.35.4", "v1.36.3", "v1.36.10"), real=False)
        repository.publish_kubernetes(served, key, ("v1.35.4", "v1.36.3"), real=False, place=MIRROR)
        repository.publish_cri_o(served, key, "v1.36")
        (cls.given / "expired.asc").write_bytes(key.expired)
        (cls.given / "expired.gpg").write_bytes(key.expired_binary)
        (cls.given / "other.asc").write_bytes(repository.Key(cls.given / "other").current)
        page = served / repository.KUBERNETES.format(minor="v1.30")
        page.mkdir(parents=True)
        (page / "Release.key").write_text("<html>")
        repository.publish_kubernetes(served, key, ("v1.32.3",), real=False)
        (served / repository.KUBERNETES.format(minor="v1.32") / "Release.key").write_bytes(key.expired)
        repository.pack(served / "mirror.example/tools", "iptables", "9", {})
        repository.sign(served / "mirror.example/tools", key)

    def test_a_new_machine_holds_its_runtime_and_the_cni_plugins(self):
        said = self.run_there("quietly setup-container.sh; quietly setup-kubetools.sh v1.36.3; apt-mark showhold")
        self.assertEqual(said.split(), ["containerd", "kubectl", "kubelet", "kubernetes-cni", "runc"])

    def test_kubetools_are_installed_and_held_and_a_second_run_changes_nothing(self):
        said = self.run_there("""echo 'UUID=1-2 none swap sw 0 0' >/etc/fstab
echo dev-zram0.swap loaded >/tmp/state/swaps
quietly setup-kubetools.sh v1.36.3
versions kubelet kubectl cri-tools
grep -v swapoff /tmp/calls; cat /etc/fstab
rm /tmp/state/swaps
again setup-kubetools.sh v1.36.3 --keep-swap""")
        self.assertEqual(said.splitlines(), [
            "cri-tools 1.37.0-1.1 install", "kubectl 1.36.3-1.1 hold", "kubelet 1.36.3-1.1 hold",
            "systemctl mask dev-zram0.swap", "systemctl enable kubelet.service",
            "# off for the kubelet: UUID=1-2 none swap sw 0 0", "nothing changed"])

    def test_iptables_comes_with_a_kubelet_that_only_recommends_it(self):
        said = self.run_there("""echo 'deb [trusted=yes] https://mirror.example/tools /' >/etc/apt/sources.list.d/tools.list
without_iptables() { quietly dpkg --purge --force-depends iptables; quietly setup-kubetools.sh "$@"; }
without_iptables v1.35.4 --only-kubectl; versions iptables 2>/dev/null | grep -c ' install' || true
without_iptables v1.35.4; versions iptables
without_iptables v1.35.4; versions iptables
join_cluster; without_iptables v1.36.3; versions iptables""")
        self.assertEqual(said.splitlines(), ["0", *["iptables 9-1.1 install"] * 3])

    def test_versions_go_up_and_down_and_a_minor_is_its_newest_patch(self):
        said = self.run_there("""for version in 1.36.3 v1.36 v1.35 v1.36.3; do
  quietly setup-kubetools.sh $version
  versions kubelet
done""")
        self.assertEqual(said.split()[1::3], ["1.36.3-1.1", "1.36.10-1.1", "1.35.4-1.1", "1.36.3-1.1"])

    def test_packages_that_were_downloaded_before_are_installed_without_the_network(self):
        said = self.run_there("""quietly setup-kubetools.sh v1.35.4
join_cluster
rm -f /etc/apt/apt.conf.d/*clean*
quietly setup-kubetools.sh v1.36.3 --download-only
versions kubelet
echo 'Acquire::https::Proxy "http://127.0.0.1:9";' >/etc/apt/apt.conf.d/offline
quietly setup-kubetools.sh v1.36.3
versions kubelet; grep -c 'apt-get update' /tmp/said || true""")
        self.assertEqual(said, "kubelet 1.35.4-1.1 hold\nkubelet 1.36.3-1.1 hold\n0\n")

    def test_a_prepared_configuration_file_and_swap_can_stay(self):
        said = self.run_there("""echo KUBELET_EXTRA_ARGS=--node-ip=10.0.0.1 >/etc/default/kubelet
echo '/swap none swap sw 0 0' >/etc/fstab
quietly setup-kubetools.sh v1.36.3 --keep-swap
cat /etc/default/kubelet /etc/fstab""")
        self.assertEqual(said, "KUBELET_EXTRA_ARGS=--node-ip=10.0.0.1\n/swap none swap sw 0 0\n")

    def test_swap_stays_off_whichever_service_switches_it_on_until_the_kubelet_allows_it(self):
        said = self.run_there(r"""printf 'Filename\n/var/swap file\n' >/tmp/swaps; mount --bind /tmp/swaps /proc/swaps
echo dphys-swapfile.service >/tmp/state/enabled
quietly setup-kubetools.sh v1.36.3
grep swap /tmp/calls
drop_in=/etc/systemd/system/kubelet.service.d/05-swap-off.conf
start() { : >/tmp/calls; eval "$(sed -n s/^ExecStartPre=-//p $drop_in)"; echo "start: $(cat /tmp/calls)"; }
echo '# failSwapOn: false' >/var/lib/kubelet/config.yaml; start
echo 'failSwapOn: false' >/var/lib/kubelet/config.yaml; start
rm /var/lib/kubelet/config.yaml; echo KUBELET_EXTRA_ARGS=--fail-swap-on=false >/etc/default/kubelet; start
quietly setup-kubetools.sh v1.36.3 --keep-swap
test -e $drop_in || echo removed""")
        self.assertEqual(said.splitlines(), ["systemctl disable dphys-swapfile.service", "swapoff --all",
                                             "start: swapoff --all", "start: ", "start: ", "removed"])

    def test_a_laptop_gets_only_kubectl(self):
        said = self.run_there("""echo '/swap none swap sw 0 0' >/etc/fstab
quietly setup-kubetools.sh v1.36.3 --only-kubectl
versions kubectl; command -v kubelet crictl || cat /etc/fstab /tmp/calls""")
        self.assertEqual(said, "kubectl 1.36.3-1.1 install\n/swap none swap sw 0 0\n")

    def test_inotify_limits_are_raised_and_never_lowered(self):
        said = self.run_there("""mount -t tmpfs none /proc/sys/fs/inotify; cd /proc/sys/fs/inotify
echo 128 >max_user_instances; echo 1048576 >max_user_watches
quietly setup-container.sh
cat max_user_instances max_user_watches /etc/sysctl.d/60-kubernetes-inotify.conf
again setup-container.sh""")
        self.assertEqual(said, "8192\n1048576\nfs.inotify.max_user_instances = 8192\nnothing changed\n")

    def test_apparmors_restriction_is_lifted_only_for_a_runtime_that_suffers_from_it(self):
        said = self.run_there("""quietly setup-container.sh; ls /etc/sysctl.d | grep -c apparmor || true
mount -t tmpfs none /proc/sys/kernel; setting=/proc/sys/kernel/apparmor_restrict_unprivileged_unconfined
for version in v2.4.3 2.2.2-0ubuntu1; do
  printf '#!/bin/sh\\n[ $1 = --version ] && exec echo containerd example %s x\\nexec /usr/bin/containerd "$@"' $version \\
    >/usr/sbin/containerd
  chmod +x /usr/sbin/containerd
  echo 1 >$setting; quietly setup-container.sh; cat $setting
done
cat /etc/sysctl.d/60-kubernetes-apparmor.conf""")
        self.assertEqual(said, "0\n1\n0\nkernel.apparmor_restrict_unprivileged_unconfined = 0\n")

    def test_an_expired_key_is_fetched_again_whatever_is_installed(self):
        said = self.run_there("""quietly setup-kubetools.sh v1.36.3
cp /given/expired.asc /etc/apt/keyrings/kubernetes.asc
rm /var/lib/apt/lists/pkgs*
apt-get update >/dev/null 2>&1 || echo broken
quietly setup-container.sh cri-o --version v1.36
apt-get update >/dev/null 2>&1 && echo repaired""")
        self.assertEqual(said, "broken\nrepaired\n")

    def test_a_key_that_its_project_has_let_expire_is_the_repositorys_fault(self):
        said = self.run_there("setup-kubetools.sh v1.32.3", 1)
        self.assertRegex(said, r"\n  try: the fault is with the repository https://pkgs.k8s.io/core:/stable:/v1.32/deb,")

    def test_an_expired_key_that_was_not_just_downloaded_is_to_be_replaced(self):
        said = self.run_there(f"""cp /given/expired.asc /etc/apt/keyrings/own.asc
echo 'deb [signed-by=/etc/apt/keyrings/own.asc] https://{MIRROR.format(minor="v1.36")}/ /' >/etc/apt/sources.list.d/k8s.list
setup-kubetools.sh v1.36.3""", 1)
        self.assertRegex(said, r"\n  try: the stored key of https://mirror.example/\S+ has expired.*signed-by")

    def test_the_expired_key_of_another_repository_explains_no_failure(self):
        said = self.run_there("""cp /given/expired.asc /etc/apt/keyrings/own.asc
echo 'deb [signed-by=/etc/apt/keyrings/own.asc] https://mirror.example/tools /' >/etc/apt/sources.list.d/tools.list
setup-kubetools.sh v1.36.77""", 1)
        self.assertRegex(said, r"\n  try: .*apt-cache policy kubelet")

    def test_an_upgrade_uses_the_mirror_and_changes_neither_it_nor_swap(self):
        """The source and its keyring are as Kubernetes' own instructions make them."""
        source = f"deb [signed-by=/etc/apt/keyrings/kubernetes-apt-keyring.gpg] https://{MIRROR}/ /"
        said = self.run_there(f"""echo '{source.format(minor="v1.35")}' >/etc/apt/sources.list.d/k8s.list
cp /given/expired.gpg /etc/apt/keyrings/kubernetes-apt-keyring.gpg
quietly setup-kubetools.sh v1.35.4
join_cluster
echo '/swap none swap sw 0 0' >/etc/fstab
cp /given/expired.gpg /etc/apt/keyrings/kubernetes-apt-keyring.gpg
quietly setup-kubetools.sh v1.36
versions kubelet
grep -hr https /etc/apt/sources.list.d; cat /etc/fstab""")
        self.assertEqual(said.splitlines(),
                         ["kubelet 1.36.3-1.1 hold", source.format(minor="v1.35"), "/swap none swap sw 0 0"])

    def test_a_mirrors_own_key_is_not_replaced(self):
        said = self.run_there(f"""cp /given/other.asc /etc/apt/keyrings/kubernetes.asc
printf 'Types: deb\\nURIs: https://{MIRROR.format(minor="v1.36")}/\\nSuites: /\\n%s\\n' \\
  'Signed-By: /etc/apt/keyrings/kubernetes.asc' >/etc/apt/sources.list.d/kubernetes.sources
setup-kubetools.sh v1.36.3 >/dev/null || cmp /given/other.asc /etc/apt/keyrings/kubernetes.asc""")
        self.assertRegex(said, "(?s)error: apt-get could not install .*mirror.example.* is not signed")

    def test_locks_are_waited_for(self):
        """A running apt-get holds them, until the script has said that it waits."""
        for hook, verb in (("APT::Update::Pre-Invoke", "update"), ("DPkg::Pre-Invoke", "remove -y less")):
            with self.subTest(verb):
                said = self.run_there(f"""
apt-get -o '{hook}::=touch /tmp/held; until grep -qs waiting /tmp/said; do sleep 0.1; done' {verb} >/dev/null 2>&1 &
until [ -e /tmp/held ]; do sleep 0.1; done
quietly setup-kubetools.sh v1.36.3
cat /tmp/said""")
                self.assertRegex(said, r"(?s)waiting for another package manager.*held by process \d+.*are ready\n$")

    def test_another_broken_repository_is_only_a_warning(self):
        said = self.run_there("""echo 'deb https://user:pa55@mirror.example/gone /' >/etc/apt/sources.list.d/gone.list
setup-kubetools.sh v1.36.3""")
        self.assertRegex(said, "(?s)warning: apt-get update reported problems.*mirror.example/gone.*are ready\n$")
        self.assertNotIn("pa55", said)

    def test_failures_show_their_cause(self):
        for version, says in (("v1.36.77", "E: Version '1.36.77-*' for 'kubelet' was not found"),
                              ("v1.99", "Release.key: curl: (22)"), ("v1.30", "Release.key is not a public key")):
            with self.subTest(version):
                said = self.run_there(f"setup-kubetools.sh {version}", 1)
                self.assertIn(says, said[said.index("error: "):said.index("\n  try: ")])

    def test_cri_o_comes_from_its_project_with_its_sandbox_image(self):
        said = self.run_there("""line='setup-container.sh cri-o --version v1.36 --sandbox-image mirror/pause:1'
quietly $line
versions cri-o; grep crio /tmp/calls
cat /etc/crio/crio.conf.d/99-sandbox-image.conf
again $line""")
        self.assertEqual(said.splitlines(), [
            "cri-o 1.36.0-1.1 install", "systemctl enable crio.service", "systemctl restart crio.service",
            "[crio.image]", 'pause_image = "mirror/pause:1"', "nothing changed"])

    def test_containerd_comes_from_the_distribution(self):
        said = self.run_there("""quietly setup-container.sh
containerd config dump | grep -o -e 'SystemdCgroup = true' -e 'bin_dir = .*'
cat /tmp/calls /etc/modules-load.d/kubernetes.conf /etc/crictl.yaml /proc/sys/net/ipv4/ip_forward
again setup-container.sh""")
        self.assertEqual([line for line in said.splitlines() if "modprobe" not in line], [
            'bin_dir = "/opt/cni/bin"', "SystemdCgroup = true", "systemctl enable containerd.service",
            "systemctl restart containerd.service", "overlay", "br_netfilter",
            "runtime-endpoint: unix:///run/containerd/containerd.sock", "1", "nothing changed"])

    def test_a_rehearsal_changes_nothing(self):
        for line in ("setup-container.sh --ipv6", "setup-container.sh --from project", "setup-kubetools.sh v1.36",
                     "setup-container.sh cri-o --version v1.36"):
            with self.subTest(line=line):
                said = self.run_there(f"again {line} --dry-run; cat /tmp/said")
                self.assertIn("nothing changed\n", said)
                self.assertIn("would run: apt-get install", said)

    def test_five_systems_are_supported(self):
        said = self.run_there("""for system in ubuntu:{20,22,24,26}.04 debian:{11,12,13} fedora:13; do
  printf 'ID=%s\\nVERSION_ID="%s"\\n' ${system/:/ } >/etc/os-release
  setup-kubetools.sh v1.36 --dry-run >/dev/null 2>/tmp/said && echo $system
done
cat /tmp/said""")
        self.assertRegex(said, "^ubuntu:22.04\nubuntu:24.04\nubuntu:26.04\ndebian:12\ndebian:13\nerror: this is fedora")


class PackagesOfDebian13(Packages):
    """Its apt checks signatures with another program. The Rust coreutils stand in for Ubuntu 26.04."""

    system = System(BARE, ssh=True, suite="trixie", rust_tools=True)


class Containerd16(InFreshRoot):
    """What a containerd that was there before makes of the edited file."""

    system = System("debian12")
    own = """# ours
version = 2
root = "/data/containerd"
disabled_plugins = [
  "io.containerd.grpc.v1.cri",
  "io.containerd.snapshotter.v1.zfs",
]

[plugins.'io.containerd.grpc.v1.cri'.cni]
  bin_dir = "/usr/lib/cni"
[plugins."io.containerd.grpc.v1.cri".registry]
  config_path = "/etc/mirrors"  # keep
"""

    def set_up(self, config: str) -> tuple[str, str]:
        (self.given / "config.toml").write_text(config)
        said = self.run_there("""cd /etc/containerd; rm -f *; install -m 600 /given/config.toml .
quietly setup-container.sh --sandbox-image mirror:5000/pause:1
cmp /given/config.toml config.toml.before-kcluster
test $(grep -c 'restart containerd' /tmp/calls)/$(stat -c %a config.toml) = 1/600
again setup-container.sh --sandbox-image mirror:5000/pause:1 >/dev/null
cat config.toml; echo ===; containerd config dump 2>/dev/null""")
        file, _, effective = said.replace("'", '"').partition("===\n")
        for wanted in ("SystemdCgroup = true", 'runtime_type = "io.containerd.runc.v2"', '"mirror:5000/pause:1"'):
            self.assertIn(wanted, effective)
        self.assertRegex(effective, 'bin_dirs? = .*"/opt/cni/bin"')
        self.assertNotRegex(effective, "disabled_plugins = .*cri")
        return file, effective

    def test_dockers_file_is_set_up_like_a_new_one(self):
        file, _ = self.set_up('# Copyright\n\ndisabled_plugins = ["cri"]\n\n#root = "/var/lib/containerd"\n')
        self.assertRegex(file, "(?m)^version = [234]")

    def test_other_settings_and_comments_stay(self):
        file, effective = self.set_up(self.own)
        for kept in ("# ours", '"/etc/mirrors"  # keep'):
            self.assertIn(kept, file)
        for kept in ('root = "/data/containerd"', "snapshotter.v1.zfs", 'config_path = "/etc/mirrors"'):
            self.assertIn(kept, effective)

    def test_dockers_file_with_a_setting_of_its_own_keeps_it(self):
        _, effective = self.set_up('disabled_plugins = ["cri"]\nroot = "/data/containerd"\n')
        self.assertIn('root = "/data/containerd"', effective)

    def test_the_defaults_with_a_change_keep_it(self):
        defaults = self.run_there("containerd config default")
        _, effective = self.set_up(defaults.replace("/var/lib/containerd", "/data/containerd"))
        self.assertIn('root = "/data/containerd"', effective)

    def test_a_broken_file_is_named_and_left_alone(self):
        said = self.run_there("""echo 'root = ' >/etc/containerd/config.toml
setup-container.sh || cat /etc/containerd/config.toml""")
        self.assertRegex(said, "(?s)error: containerd cannot read /etc/containerd/config.toml.*\nroot = \n$")

    def test_an_edit_that_containerd_has_not_loaded_is_followed_by_a_restart(self):
        said = self.run_there("""quietly setup-container.sh
touch -d '1 minute ago' /etc/containerd/config.toml
date -u -d '1 hour ago' '+%a %F %T.%6N UTC' >/tmp/state/since
: >/tmp/calls; quietly setup-container.sh; cat /tmp/calls""")
        self.assertEqual(said, "systemctl restart containerd.service\n")

    def test_ipv6_is_forwarded_on_request_and_router_advertisements_still_count(self):
        said = self.run_there("""cd /proc/sys/net/ipv6/conf
ip link add eth0.7 type veth peer name peer; ip link set peer up; ip link set eth0.7 up
ip -6 route add default via fe80::1 dev eth0.7 proto ra
quietly setup-container.sh; cat default/forwarding
quietly setup-container.sh --ipv6; cat {all,default}/forwarding eth0.7/accept_ra
again setup-container.sh --ipv6""")
        self.assertEqual(said, "0\n1\n1\n2\nnothing changed\n")


class Containerd17(Containerd16):
    system = System("debian13")


class Containerd2(Containerd16):
    """Installed by hand, as from its release's tarball."""

    system = System(BARE, tools=True)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        ensure(others.containerd(), cache.root())
        shutil.copy(CACHE / "bin" / CONTAINERD / "containerd", cls.given / "bin")

    def run_there(self, script: str, exit: int = 0) -> str:
        return super().run_there("mkdir /etc/containerd\n" + script, exit)


class Words(unittest.TestCase):
    """What is refused before the machine is looked at."""

    def ask(self, line: str) -> subprocess.CompletedProcess:
        return subprocess.run([f"scripts/{line.split()[0]}", *line.split()[1:], "--dry-run"], cwd=ROOT,
                              capture_output=True, text=True, timeout=600)

    def test_faults_say_what_to_do(self):
        for line, words in (
            ("setup-container.sh podman", ["unknown argument podman", "--help"]),
            ("setup-container.sh --from moon", ["--from moon"]),
            ("setup-container.sh cri-o", ["v1.36, not"]),
            ("setup-container.sh --version stable", ["v1.36, not"]),
            ("setup-container.sh --sandbox-image a|b", ["a|b", "not a valid image name"]),
            ("setup-container.sh cri-o --from distribution", ["remove --from"]),
            ("setup-kubetools.sh", ["v1.36.3, not"]),
            ("setup-kubetools.sh stable", ['not "stable"']),
            ("setup-kubetools.sh v1.36 v1.35", ["not also v1.35"]),
            ("setup-kubetools.sh v1.36 --force", ["unknown flag --force"]),
        ):
            with self.subTest(line=line):
                done = self.ask(line)
                self.assertEqual((done.returncode, done.stdout), (3, ""))
                for word in ["error: ", "  try: ", *words]:
                    self.assertIn(word, done.stderr)

    def test_help(self):
        for name in SCRIPTS[1:]:
            said = self.ask(f"{name} --help").stdout
            self.assertIn(f"usage: {name}", said)


class Shell(unittest.TestCase):
    def test_shellcheck(self):
        if not shutil.which("shellcheck"):
            self.skipTest("shellcheck is not installed (apt-get install shellcheck)")
        files = [*(f"scripts/{name}" for name in [*SCRIPTS, "setup-build", "setup-cross", "package", "test", "lab"]),
                 "packaging/share", *(f"packaging/deb/{name}" for name in ("postinst", "prerm", "postrm")),
                 "tests/packages/fresh_root.sh", "tests/packages/stub.sh",
                 "scripts/kclab/layer.sh",
                 *(f"scripts/kclab/layers/{name}.sh" for name in ("packages", "runtime", "resolved"))]
        done = subprocess.run(["shellcheck", "-x", *files], cwd=ROOT, capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stdout), (0, ""))


if __name__ == "__main__":
    unittest.main()

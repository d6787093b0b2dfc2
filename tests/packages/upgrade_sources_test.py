"""Upgrades of CRI-O, and of the kubelet on a machine that somebody else has set up, with the real apt and dpkg."""

from packages import setup_test
from servers import repository

SETTINGS = "/etc/crio/crio.conf.d/10-crio.conf"
REGISTRIES = "/etc/containers/registries.conf.d/crio.conf"
SOURCES = "/etc/apt/sources.list.d"
BEGIN = f"""rm -f {SOURCES}/* /etc/apt/sources.list
quietly setup-container.sh cri-o --version v1.33
"""
EDITS = f"""echo 'pause_image = "mine"' >>{SETTINGS}; echo reject >/etc/crio/policy.json
echo '# mine' >>/etc/crictl.yaml
show() {{ versions cri-o; tail -qn 2 {SETTINGS} /etc/crio/policy.json; tail -n 1 /etc/crictl.yaml
  grep -o 'v1[.0-9]*' {SOURCES}/cri-o.list; }}
"""
ENDED = "https://apt.kubernetes.io/"


def shown(minor, crun):
    return [
        f"cri-o {minor}.0-1.1 install",
        f'runtime_path = "{crun}"',
        'pause_image = "mine"',
        "reject",
        "# mine",
        f"v{minor}",
    ]


class Upgrades(setup_test.InFreshRoot):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        served, key = cls.given / "served", repository.Key(cls.given / "gnupg")
        repository.publish_kubernetes(served, key, ("v1.32.3", "v1.33.4"), real=False)
        for minor in ("v1.33", "v1.34", "v1.35"):
            repository.publish_cri_o(served, key, minor)

    def test_cri_os_edited_files_stay_and_its_source_follows_there_and_back_and_there_again(self):
        said = self.run_there(f"""{BEGIN}{EDITS}
for minor in 1.34 1.33 1.34 1.35; do quietly upgrade-runtime.sh cri-o $minor; show; done
quietly apt-get update; quietly apt-get install --reinstall -y cri-o; show; ls /etc/crio/crio.conf.d""")
        old, new = shown("1.33", "/usr/bin/crio-crun"), shown("1.34", "/usr/libexec/crio/crun")
        newest = shown("1.35", "/usr/libexec/crio/crun")
        self.assertEqual(said.splitlines(), [*new, *old, *new, *newest, *newest, "10-crio.conf"])

    def test_unedited_files_follow_a_deleted_one_stays_away_and_it_starts_once_without_the_network(self):
        said = self.run_there(f"""{BEGIN}rm /etc/crio/policy.json; rm -f /etc/apt/apt.conf.d/docker-clean
quietly upgrade-runtime.sh cri-o 1.34 --download-only; grep -o 'v1[.0-9]*' {SOURCES}/cri-o.list
ip link set lo down; : >/tmp/calls
quietly upgrade-runtime.sh cri-o 1.34; grep -c 'apt-get update' /tmp/said || true
cat /tmp/calls; head -n 1 {SETTINGS}; test ! -e /etc/crio/policy.json
quietly upgrade-runtime.sh cri-o 1.33; versions cri-o""")
        calls = ["systemctl stop crio.service", "systemctl restart crio.service"]
        self.assertEqual(said.splitlines(), ["v1.33", "0", *calls, "# v1.34", "cri-o 1.33.0-1.1 install"])

    def test_a_source_that_has_ended_is_replaced_and_its_neighbours_stay(self):
        said = self.run_there(f"""{BEGIN}rm {SOURCES}/cri-o.list
printf 'deb https://pkgs.k8s.io/addons:/cri-o:/stable:/v1.33/deb/ /\\n' >{SOURCES}/all.list
echo 'deb https://mirror.example/own /' >>{SOURCES}/all.list
quietly upgrade-runtime.sh cri-o 1.34; grep -ho '^deb.*' {SOURCES}/* | grep -o 'https[^ ]*'""")
        self.assertEqual(
            said.split(), ["https://mirror.example/own", f"https://{repository.CRI_O}/".format(minor="v1.34")]
        )

    def test_what_is_in_the_way_of_cri_o_is_named_before_anything_changes(self):
        said = self.run_there(f"""{BEGIN}
check() {{ upgrade-runtime.sh cri-o 1.34 "$@" 2>&1 >/dev/null | head -n 1 || true; }}
again upgrade-runtime.sh cri-o 1.34 --check
echo '# mine' >>{REGISTRIES}; check --check
echo 'short_name_mode = "disabled"' >/etc/crio/crio.conf.d/20-mine.conf; again upgrade-runtime.sh cri-o 1.34 --check
rm /etc/crio/crio.conf.d/20-mine.conf; echo 'unqualified-search-registries = ["one.lan",]' >{REGISTRIES}
again upgrade-runtime.sh cri-o 1.34 --check
printf 'unqualified-search-registries = [\\n "a.lan", # ours\\n "b.lan"]' >/etc/containers/registries.conf.d/own.conf
check --check
mkdir -p /etc/kubernetes; join_cluster; systemctl start kubelet.service; check
install -D /usr/bin/crio /opt/own/crio; PATH=/opt/own:$PATH
upgrade-runtime.sh cri-o 1.34 --check 2>/dev/null || echo $?; versions cri-o""")
        lines = ["nothing changed", f"error: .*{REGISTRIES} searches several registries: docker.io, quay.io"]
        lines += ["nothing changed", "nothing changed", "error: .*own.conf searches several registries: a.lan, b.lan"]
        self.assertRegex(said, "\n".join([*lines, "error: the kubelet is running.*", "4", "cri-o 1.33.0"]))

    def test_a_member_gets_its_kubelet_on_any_system_with_apt_and_past_a_source_that_is_gone(self):
        sources = {
            "kubernetes.list": f"deb {ENDED} kubernetes-xenial main",
            "kubernetes.sources": f"Types: deb\\nURIs: {ENDED}\\nSuites: kubernetes-xenial\\nComponents: main",
        }
        for name, source in sources.items():
            with self.subTest(name):
                said = self.run_there(f"""quietly setup-kubetools.sh v1.32.3; join_cluster
rm -f {SOURCES}/* /etc/apt/sources.list; printf '{source}\\n' >{SOURCES}/{name}
printf 'ID=ubuntu\\nVERSION_ID=20.04\\n' >/etc/os-release
again setup-kubetools.sh v1.33.4 --check 2>&1
quietly setup-kubetools.sh v1.33.4; versions kubelet
rm /etc/kubernetes/kubelet.conf; setup-kubetools.sh v1.33.4 2>&1 || true""")
                expected = f"{SOURCES}/{name} names a repository that has ended.*pkgs.k8s.io.*\nnothing changed\n"
                self.assertRegex(said, expected + "kubelet 1.33.4-1.1 hold\nerror: this is ubuntu 20.04; supported")

    def test_what_was_downloaded_passes_the_check_of_a_resumed_run_without_the_network(self):
        for name, prepare in {"with sources": "", "without sources": f"rm {SOURCES}/* /etc/apt/keyrings/*"}.items():
            with self.subTest(name):
                said = self.run_there(f"""{BEGIN}quietly setup-kubetools.sh v1.32.3; join_cluster; {prepare}
rm -f /etc/apt/apt.conf.d/docker-clean; echo 'Acquire::Retries 0;' >/etc/apt/apt.conf.d/no-retries
quietly setup-kubetools.sh v1.33.4 --download-only; quietly upgrade-runtime.sh cri-o 1.34 --download-only
export https_proxy=http://127.0.0.1:9
again setup-kubetools.sh v1.33.4 --check 2>/dev/null; again upgrade-runtime.sh cri-o 1.34 --check 2>/dev/null
upgrade-runtime.sh cri-o 1.35 --check >/dev/null 2>&1 || echo missing""")
                self.assertEqual(said.splitlines(), ["nothing changed", "nothing changed", "missing"])

    def test_a_signature_that_debian_13_rejects_is_named(self):
        said = self.run_there("""mkdir /tmp/bin; PATH=/tmp/bin:$PATH; cat >/tmp/bin/apt-get <<'END'
#!/bin/sh
echo 'W: OpenPGP signature verification failed: Signature Packet v3 is not considered secure since 2026-02-01'; exit 100
END
chmod +x /tmp/bin/apt-get; setup-kubetools.sh v1.32.3 --check 2>&1 | tail -n 1 || true""")
        self.assertRegex(said, "try: a repository has a version 3 signature.*apt-sequoia.config")

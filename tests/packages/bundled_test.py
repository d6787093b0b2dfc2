"""The set-up scripts with a bundle's packages as apt's only source, and no network."""

import hashlib
import shutil

from kclab.parts import cache, others
from kclab.parts.part import ensure
from kclab.shell import run
from kclab.systems import System
from packages import setup_test
from packages.made import ROOT
from packages.runtime_test import CTR
from servers import repository

BEGIN = """ip link set lo down; export KCLUSTER_PACKAGES=/tmp/sent; mkdir /tmp/sent; cp /given/bundle/Packages /tmp/sent
needed() { bash /given/bundle-packages.sh needed "$@"; }
send() {
  needed "$@" | while read -r _ sum; do
    cp /given/bundle/$sum.deb /tmp/sent; dpkg-deb --field /tmp/sent/$sum.deb Package
  done | sort | xargs
}
sources() { find /etc/apt /var/lib/apt/lists -type f | sort | xargs sha256sum; }
sources >/tmp/sources
"""


class Bundled(setup_test.InFreshRoot):
    system = System("debian12")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        ensure(others.containerd(), cache.root())
        served, key = cls.given / "served", repository.Key(cls.given / "gnupg")
        repository.publish_containerd(served, key, repository.PLACEHOLDER)
        repository.publish_kubernetes(served, key, ("v1.34.0", "v1.34.3"), real=False)
        for minor in ("v1.33", "v1.34"):
            repository.publish_cri_o(served, key, minor)
        repository.pack(served, "haproxy", "3.0", {}, replaces="less")
        repository.pack(served, "keepalived", "3.0", {}, "libc6 (>= 9)")
        repository.pack(served, "iptables", "9", {})
        repository.pack(served, "skopeo", "3.0", {}, "ethtool (>= 9:1)")
        repository.pack(served, "ethtool", "9:1", {})
        shutil.copy(ROOT / "scripts/node/bundle-packages.sh", cls.given)
        (cls.given / "bundle").mkdir()
        cls.add_to_bundle(served, "bundle/Packages")
        repository.pack(cls.given / "debian", "containerd", "1.6.20", {})
        cls.add_to_bundle(cls.given / "debian", "debian.txt")
        (cls.given / "bin/ctr").write_text(CTR)
        (cls.given / "bin/ctr").chmod(0o755)

    @classmethod
    def add_to_bundle(cls, folder, index_name):
        with (cls.given / index_name).open("w") as index:
            for deb in folder.rglob("*.deb"):
                digest = hashlib.sha256(deb.read_bytes()).hexdigest()
                shutil.copy(deb, cls.given / f"bundle/{digest}.deb")
                fields = run(["dpkg-deb", "--field", str(deb)]).check().out
                index.write(f"{fields}Filename: {digest}.deb\nSize: {deb.stat().st_size}\nSHA256: {digest}\n\n")

    def offline(self, script):
        return self.run_there(f"{BEGIN}{script}\nsources | cmp /tmp/sources").splitlines()

    def test_a_member_gets_only_its_next_kubelet(self):
        said = self.offline("""send kubelet:1.34.0; quietly setup-kubetools.sh v1.34.0
join_cluster; quietly dpkg --purge --force-hold kubectl
send kubelet:1.34.3; quietly setup-kubetools.sh v1.34.3; versions kubelet""")
        self.assertEqual(said, ["cri-tools kubectl kubelet kubernetes-cni", "kubelet", "kubelet 1.34.3-1.1 hold"])

    def test_iptables_comes_with_the_kubelet_unless_an_earlier_bundle_lacks_it(self):
        said = self.offline("""quietly dpkg --purge --force-depends iptables
sed -i '/^Package: iptables$/,/^$/d' /tmp/sent/Packages
send kubelet:1.34.0; quietly setup-kubetools.sh v1.34.0; grep -o 'the bundle lacks iptables' /tmp/said
cp /given/bundle/Packages /tmp/sent; join_cluster
send kubelet:1.34.3; quietly setup-kubetools.sh v1.34.3; versions iptables""")
        self.assertEqual(
            said,
            [
                "cri-tools kubectl kubelet kubernetes-cni",
                "the bundle lacks iptables",
                "iptables kubectl kubelet",
                "iptables 9-1.1 install",
            ],
        )

    def test_the_machines_default_release_is_ignored(self):
        said = self.offline("""echo 'APT::Default-Release "bookworm";' >/tmp/apt.conf; export APT_CONFIG=/tmp/apt.conf
send kubelet:1.34.0; quietly setup-kubetools.sh v1.34.0
send containerd:2.0; ip link set lo up; quietly upgrade-runtime.sh containerd 2.0 --check""")
        self.assertEqual(said, ["cri-tools kubectl kubelet kubernetes-cni", "containerd.io"])

    def test_a_hold_in_the_way_is_named_and_its_remedy_works(self):
        said = self.offline("""quietly apt-mark hold ethtool less
needed skopeo 2>&1 | tee /tmp/refusal || true
quietly $(grep -o 'apt-mark unhold [^`]*' /tmp/refusal); send skopeo; apt-mark showhold""")
        self.assertEqual(said[0], "error: skopeo needs another version of ethtool, which is on hold")
        self.assertEqual(said[2:], ["ethtool skopeo", "less"])

    def test_a_pin_or_a_wrong_setting_is_blamed_neither_on_the_bundle_nor_on_installed_packages(self):
        said = self.offline("""pin='Package: ethtool\\nPin: version 9:*\\nPin-Priority: -1\\n'
printf "$pin" >/etc/apt/preferences.d/own
needed skopeo 2>&1 || rm /etc/apt/preferences.d/own
echo 'APT::Get {' x y z >/etc/apt/apt.conf.d/own
needed skopeo 2>&1 || rm /etc/apt/apt.conf.d/own""")
        self.assertRegex(
            "\n".join(said), "(?s)^error: apt's preferences .*ethtool.*\nerror: apt does not work.*conf.d/own"
        )

    def test_broken_packages_are_named(self):
        said = self.offline("quietly dpkg --remove --force-depends runc; needed skopeo")
        self.assertRegex(said[0], "^broken .*containerd : Depends: runc")

    def test_a_new_machine_gets_a_containerd_that_honours_pins_if_the_bundle_has_one(self):
        said = self.offline("""quietly dpkg --purge containerd
index() { cat "$@" >/tmp/sent/Packages; }
index /given/debian.txt /given/bundle/Packages; send containerd
quietly dpkg --purge runc
index /given/debian.txt; send containerd containerd:1.6
sed s/1.6.20/1.7.24/ /given/debian.txt | index - /given/bundle/Packages; send containerd
index /given/debian.txt /given/bundle/Packages; send containerd
quietly setup-container.sh; versions containerd.io""")
        self.assertEqual(
            said,
            ["containerd", "containerd containerd", "containerd", "containerd.io", "containerd.io 2.4.3-1.1 install"],
        )

    def test_containerd_2_replaces_debians(self):
        said = self.offline("""ip link set lo up; quietly upgrade-runtime.sh containerd 2.0 --check
send containerd:2.0; quietly upgrade-runtime.sh containerd 2.0; versions containerd.io; needed containerd:2.0""")
        self.assertEqual(said, ["containerd.io", "containerd.io 2.4.3-1.1 install"])

    def test_cri_o_is_installed_upgraded_and_taken_back(self):
        said = self.offline("""send cri-o:1.33; quietly setup-container.sh cri-o --version v1.33; rm /tmp/sent/*.deb
send cri-o:1.34
for minor in 1.34 1.33; do quietly upgrade-runtime.sh cri-o $minor; versions cri-o; done""")
        self.assertEqual(said, ["cri-o", "cri-o", "cri-o 1.34.0-1.1 install", "cri-o 1.33.0-1.1 install"])

    def test_each_request_that_cannot_be_met_gets_apts_reason(self):
        said = self.offline("needed kubelet:1.35.0 containerd:2.5 keepalived haproxy")
        reasons = (
            "kubelet:1.35.0 .*not found",
            "containerd:2.5 .*new enough",
            "keepalived .*libc6",
            "haproxy .*REMOVED: less",
        )
        self.assertRegex("\n".join(said), "^" + ".*\n".join(f"missing {reason}" for reason in reasons))

"""Upgrades of packages: the runtime, a kernel, and from repositories that have ended."""

from kclab.parts import cache, others
from kclab.parts.part import ensure
from kclab.systems import System
from packages import setup_test
from servers import repository

# No systemd starts containerd here, so it runs for as long as it is asked.
CTR = """#!/bin/bash
mountpoint -q /var/lib/containerd || { mkdir -p /var/lib/containerd; mount -t tmpfs none /var/lib/containerd; }
[ ! -e /tmp/broken ] || [[ $(containerd --version) != *v2* ]] || exit 1
containerd >/tmp/containerd.log 2>&1 &
until /usr/bin/ctr --connect-timeout 1s version >/dev/null 2>&1; do kill -0 $! || exit; done
/usr/bin/ctr "$@"; kill $!; wait
"""
REGISTRIES = """cat >>/etc/containerd/config.toml <<'END'
[plugins."io.containerd.grpc.v1.cri".registry.mirrors."docker.io"]
  endpoint = ["https://cache.lan:5000",
              "http://other.lan/v2/hub"]
[plugins."io.containerd.grpc.v1.cri".registry.configs."cache.lan:5000".tls]
  insecure_skip_verify = true
[plugins."io.containerd.grpc.v1.cri".registry.configs."cache.lan:5000".auth]
  password = "pa55"
END
chmod 600 /etc/containerd/config.toml
"""
STATE = (
    "find /etc/containerd /etc/systemd/system /usr/bin/c* -type f | sort | xargs sha256sum; versions containerd runc"
)


class Runtimes(setup_test.InFreshRoot):
    system = System("debian12")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        ensure(others.containerd(), cache.root())
        served, key = cls.given / "served", repository.Key(cls.given / "gnupg")
        cls.key = key
        repository.publish_containerd(served, key, repository.PLACEHOLDER)
        repository.publish_kubernetes(served, key, ("v1.32.3", "v1.33.4", "v1.34.3"), real=False)
        for minor in ("v1.32", "v1.33"):
            (served / repository.KUBERNETES.format(minor=minor) / "Release.key").write_bytes(key.expired)
        (cls.given / "bin/ctr").write_text(CTR)
        (cls.given / "bin/ctr").chmod(0o755)

    def test_containerd_2_keeps_the_settings_the_registries_and_the_hold(self):
        said = self.run_there(f"""{REGISTRIES}
apt-mark hold containerd >/dev/null; echo 1048576 >/tmp/state/since
quietly upgrade-runtime.sh containerd 2.0
! grep pa55 /tmp/said
versions containerd.io; stat -c %a /etc/containerd/config.toml
cat /etc/containerd/certs.d/{{docker.io,cache.lan:5000}}/hosts.toml /etc/systemd/system/containerd.service.d/*
containerd config dump 2>/dev/null | grep -oE 'SystemdCgroup = true|password = .*|pause:3.6' | sort
again upgrade-runtime.sh containerd 2.0""")
        self.assertEqual(
            said.splitlines(),
            [
                "containerd.io 2.4.3-1.1 hold",
                "600",
                '[host."https://cache.lan:5000"]',
                'capabilities = ["pull", "resolve"]',
                "skip_verify = true",
                '[host."http://other.lan/v2/hub"]',
                'capabilities = ["pull", "resolve"]',
                "override_path = true",
                "skip_verify = true",
                "[Service]",
                "LimitNOFILE=1048576",
                "SystemdCgroup = true",
                "password = 'pa55'",
                "pause:3.6",
                "nothing changed",
            ],
        )

    def test_the_old_one_returns_whole_although_no_repository_has_it(self):
        for steps in ("touch /tmp/broken; ! $upgrade >/tmp/said 2>&1", "quietly $upgrade; quietly $upgrade --revert"):
            with self.subTest(steps):
                self.run_there(f"""{REGISTRIES}
rm /etc/apt/sources.list.d/packages.list; upgrade='upgrade-runtime.sh containerd 2.0'
({STATE}) >/tmp/old
{steps}
({STATE}) | diff /tmp/old - || {{ cat /tmp/said; exit 1; }}""")

    def test_a_check_changes_nothing_and_names_what_is_in_the_way(self):
        said = self.run_there("""again upgrade-runtime.sh containerd 2.0 --check
upgrade-runtime.sh containerd 3.0 --check >/dev/null || true
sed -i s/io.containerd.runc.v2/io.containerd.runtime.v1.linux/ /etc/containerd/config.toml
upgrade-runtime.sh containerd 2.0 --check >/dev/null || true""")
        self.assertRegex(
            said, "(?s)^nothing changed.*no repository has containerd 3.0.*no longer supports runtime_type"
        )

    def test_an_update_installs_a_new_kernel_and_its_revert_leaves_that(self):
        """A distribution's kernel is a package that depends on another one for each release."""
        for number in ("6.1.0", "6.2.0"):
            folder = self.given / "served/mirror.example" / number
            repository.pack(folder, f"linux-image-{number}", number, {f"boot/vmlinuz-{number}": ""})
            repository.pack(folder, "linux-image-generic", number, {}, f"linux-image-{number}")
            repository.sign(folder, self.key)
        said = self.run_there("""offer() {
  echo "deb [trusted=yes] https://mirror.example/$1 /" >/etc/apt/sources.list.d/kernel.list; quietly apt-get update
}
offer 6.1.0; quietly apt-get -y install linux-image-generic
offer 6.2.0; due=$(update-packages.sh list 2>/dev/null | awk '/^change linux/ { print $2 "=" $4 }')
quietly update-packages.sh prepare $due
for step in install revert; do quietly update-packages.sh $step; versions linux-image-generic; done; ls /boot""")
        generic = [f"linux-image-generic {number}-1.1 install" for number in ("6.2.0", "6.1.0")]
        self.assertEqual(said.splitlines(), [*generic, "vmlinuz-6.1.0", "vmlinuz-6.2.0"])

    def test_a_repository_whose_key_has_expired_is_checked_and_used_with_a_later_one(self):
        said = self.run_there("""again setup-kubetools.sh v1.32.3 --check
setup-kubetools.sh v1.32.9 --check >/dev/null 2>&1 || echo missing
quietly setup-kubetools.sh v1.32.3; versions kubelet
again setup-kubetools.sh v1.33.4 --check""")
        self.assertEqual(
            said.splitlines(), ["nothing changed", "missing", "kubelet 1.32.3-1.1 hold", "nothing changed"]
        )

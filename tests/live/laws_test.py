"""The laws for keys, backups, restores and rollbacks, checked after every command that changes anything."""

import json
import re
from contextlib import contextmanager

from command_effects import FROM_A_FILE, RESTORE_STEPS, ROLLBACKS, SEQUENCE
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.settings import CONTROL
from kclab.shell import say
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.sequences import ETCDCTL, MANIFESTS, Sequences
from live.ssh_site import Site

FIRST_BACKUP = "/root/first.tar"
KEY_PLACES = "/etc/kubernetes/encryption /var/lib/kcluster"
# The administrator's files, in places where kcluster deletes its own.
MINE = (
    f"{MANIFESTS}/.notes",
    "/etc/kubernetes/pki/mine.crt",
    "/etc/kubernetes/encryption/mine.yaml",
    "/etc/kubernetes/tmp/mine",
    "/root/backups/kcluster-mine.tar",
)
NAMED_FILES = rf"find -L $(sed -n 's,^ *- --[a-z-]*=\(/.*\),\1,p' {MANIFESTS}/*.yaml) -maxdepth 0 -type f"
SETTINGS = f"""grep -E -- '- --|image:|path: /' {MANIFESTS}/*.yaml
find -L /etc/kubernetes/pki /etc/kubernetes/encryption /etc/kubernetes/*.conf -type f | xargs sha256sum"""


@contextmanager
def naming(line):
    say(line)
    try:
        yield
    except Exception as error:
        error.add_note(f"at the step: kcluster {line}")
        raise


class UnderTheLaws(Sequences):
    def create_what_can_be_lost(self):
        sh(self.control, "mv /etc/kubernetes/pki /srv/pki; ln -s /srv/pki /etc/kubernetes/pki")
        sh(self.control, "kcluster encryption enable")
        for path in MINE:
            self.control.push(b"mine\n", path)
        self.store("first")
        self.run_(f"etcd backup {FIRST_BACKUP}")
        self.every_key = self.keys()
        self.assertEqual(len(self.every_key), 1)

    def keys(self):
        return set(
            re.findall(r"secret\W+([\w+/]{43}=)", self.control.exec(["sh", "-c", f"grep -rhI secret {KEY_PLACES}"]).out)
        )

    def settings(self):
        """Flags, images, volumes, the digests of keys and certificates, and the stored configuration, line by line."""
        return {*self.control.exec(["sh", "-c", SETTINGS]).out.splitlines(), *self.stored().split("\\n")}

    def assert_nothing_is_lost(self):
        self.assertLessEqual(self.every_key, self.keys())
        self.every_key |= self.keys()
        self.assertEqual(sh(self.control, f"cat {' '.join(MINE)}"), "mine\n" * len(MINE))

    def assert_a_backup_has_every_file_that_a_flag_names(self):
        warnings = self.run_("etcd backup /root/probe.tar").err
        archived = sh(self.control, "tar tf /root/probe.tar; rm /root/probe.tar").split()
        named = sh(self.control, NAMED_FILES).split()
        self.assertGreater(len(named), 20)
        self.assertEqual(
            [path for path in named if f"files{path}" not in archived and f"lacks {path}" not in warnings], []
        )

    def assert_the_laws_hold(self):
        self.assert_nothing_is_lost()
        self.assert_a_backup_has_every_file_that_a_flag_names()
        self.assert_readable("first")
        self.run_(f"etcd restore {FIRST_BACKUP} --dry-run")  # each sequence also restores it for real


class Laws(UnderTheLaws):
    @classmethod
    def setUpClass(cls):
        cls.one_control_plane("livelaws", PREVIOUS)
        bring_images(cls.control, CURRENT)

    def revision(self):
        return json.loads(self.cluster.kubectl("get", "--raw", "/api/v1/nodes").check().out)["metadata"][
            "resourceVersion"
        ]

    def run_a_rollback(self, line, own_change):
        before = self.settings()
        done = kcluster(self.control, *line.split())
        self.await_api()
        if not done.ok:
            self.assertIn("try: ", done.err)
        self.assertLessEqual(before ^ self.settings(), own_change if done.ok else set(), done.err)
        say(f"{line}: {'done' if done.ok else done.err}")

    def run_a_change(self, line):
        """Returns the settings that it has changed."""
        before = self.settings()
        words = [self.revision() if word == "REVISION" else word for word in line.lstrip("!").split()]
        done = kcluster(self.control, *words)
        self.assertEqual(done.ok, not line.startswith("!"), done.err)
        self.await_api()
        return before ^ self.settings()

    def assert_etcd_has_only_ciphertext(self, expected):
        stored = self.control.exec(
            ["sh", "-c", f"{ETCDCTL} get /registry/secrets/ --prefix --print-value-only"]
        ).check()
        self.assertEqual((b"k8s:enc:secretbox:" in stored.raw, b"k8s\0" in stored.raw), (expected, not expected))

    def test_after_every_command(self):
        self.store("before-the-encryption")
        self.create_what_can_be_lost()
        self.assert_etcd_has_only_ciphertext(True)
        changes = {}
        *lines, reset = SEQUENCE
        for line in lines:
            with naming(line):
                if forward := next((ROLLBACKS[back] for back in ROLLBACKS if line.startswith(back)), None):
                    self.run_a_rollback(line, changes.pop(forward))
                else:
                    changes[" ".join(line.split()[:2])] = self.run_a_change(line)
                if line.startswith("encryption"):
                    self.assert_etcd_has_only_ciphertext(line != "encryption disable")
                self.assert_the_laws_hold()
        self.assertGreater(len(self.every_key), 1)
        self.run_(reset)
        self.assert_nothing_is_lost()


class LawsFromAFile(UnderTheLaws):
    def test_after_every_command(self):
        site = Site(own_lab(type(self), "livelawsfile"), (CONTROL,))
        self.cluster, self.control = site.cluster, site.cluster.control
        site.apply()
        self.create_what_can_be_lost()
        self.run_("encryption rotate")
        self.assert_nothing_is_lost()
        site.settings = "apiServer: {extraArgs: [{name: event-ttl, value: 2h}]}\ncontrolPlaneEndpoint: 127.0.0.1:7445"
        site.document["podNetwork"] = "vxlan"
        site.write()
        for line in FROM_A_FILE:
            with naming(line):
                kcluster(site.laptop if "--file" in line else self.control, *line.split()).check()
                self.assert_the_laws_hold()
        self.assertIn("--event-ttl=2h", "".join(self.settings()))
        self.store("later")
        printed = self.run_(f"etcd restore plan {FIRST_BACKUP} --to /root/plan.json").out
        for line in RESTORE_STEPS:
            printed = self.run_(line.replace("RECEIPT", printed.split()[-1])).out
            self.assert_nothing_is_lost()
        self.assert_the_laws_hold()
        self.assert_readable(gone=["later"])

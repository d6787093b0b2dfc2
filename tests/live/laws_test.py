"""The laws for keys, backups, restores and rollbacks, checked after every command that changes anything."""

import re

from command_effects import ROLLBACKS, SEQUENCE
from kclab.parts.versions import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.shell import say
from live.changes import kcluster, sh
from live.sequences import MANIFESTS, Sequences

FIRST_BACKUP = "/root/first.tar"
KEY_PLACES = "/etc/kubernetes/encryption /var/lib/kcluster"
# The administrator's files, in places where kcluster deletes its own. Like kubeadm's, reset empties two of those.
EMPTIED_BY_RESET = (f"{MANIFESTS}/.notes", "/etc/kubernetes/pki/mine.crt")
KEPT = ("/etc/kubernetes/encryption/mine.yaml", "/etc/kubernetes/tmp/mine", "/root/backups/kcluster-mine.tar")
NAMED_FILES = rf"find -L $(sed -n 's,^ *- --[a-z-]*=\(/.*\),\1,p' {MANIFESTS}/*.yaml) -maxdepth 0 -type f"
SETTINGS = f"""grep -E -- '- --|image:|path: /' {MANIFESTS}/*.yaml
find -L /etc/kubernetes/pki /etc/kubernetes/encryption /etc/kubernetes/*.conf -type f | xargs sha256sum"""


class Laws(Sequences):
    @classmethod
    def setUpClass(cls):
        cls.one_control_plane("livelaws", PREVIOUS)
        bring_images(cls.control, CURRENT)
        sh(cls.control, "mv /etc/kubernetes/pki /srv/pki; ln -s /srv/pki /etc/kubernetes/pki")
        sh(cls.control, "kcluster encryption enable")
        for path in (*EMPTIED_BY_RESET, *KEPT):
            cls.control.push(b"mine\n", path)

    def keys(self):
        return set(
            re.findall(r"secret\W+([\w+/]{43}=)", self.control.exec(["sh", "-c", f"grep -rhI secret {KEY_PLACES}"]).out)
        )

    def settings(self):
        """Flags, images, volumes, the digests of keys and certificates, and the stored configuration, line by line."""
        return {*self.control.exec(["sh", "-c", SETTINGS]).out.splitlines(), *self.stored().split("\\n")}

    def assert_nothing_is_lost(self, mine):
        self.assertLessEqual(self.every_key, self.keys())
        self.every_key |= self.keys()
        self.assertEqual(sh(self.control, f"cat {' '.join(mine)}"), "mine\n" * len(mine))

    def assert_a_backup_has_every_file_that_a_flag_names(self):
        warnings = self.run_("etcd backup /root/probe.tar").err
        archived = sh(self.control, "tar tf /root/probe.tar; rm /root/probe.tar").split()
        named = sh(self.control, NAMED_FILES).split()
        self.assertGreater(len(named), 20)
        self.assertEqual(
            [path for path in named if f"files{path}" not in archived and f"lacks {path}" not in warnings], []
        )

    def run_a_rollback(self, line, own_change):
        before = self.settings()
        done = kcluster(self.control, *line.split())
        self.await_api()
        if not done.ok:
            self.assertIn("try: ", done.err)
        self.assertLessEqual(before ^ self.settings(), own_change if done.ok else set(), done.err)
        say(f"{line}: {'done' if done.ok else done.err}")

    def test_after_every_command(self):
        self.store("first")
        self.run_(f"etcd backup {FIRST_BACKUP}")
        self.every_key, changes = self.keys(), {}
        self.assertEqual(len(self.every_key), 1)
        *lines, reset = SEQUENCE
        for line in lines:
            say(line)
            if forward := next((ROLLBACKS[back] for back in ROLLBACKS if line.startswith(back)), None):
                self.run_a_rollback(line, changes.pop(forward))
            else:
                before = self.settings()
                done = kcluster(self.control, *line.lstrip("!").split())
                self.assertEqual(done.ok, not line.startswith("!"), f"{line}: {done.err}")
                self.await_api()
                changes[" ".join(line.split()[:2])] = before ^ self.settings()
            self.assert_nothing_is_lost((*EMPTIED_BY_RESET, *KEPT))
            self.assert_a_backup_has_every_file_that_a_flag_names()
            self.assert_readable("first")
            self.run_(f"etcd restore {FIRST_BACKUP} --dry-run")  # the sequence also restores it for real
        self.assertGreater(len(self.every_key), 1)
        self.run_(reset)
        self.assert_nothing_is_lost(KEPT)

"""One flag has one meaning, kubeadm's spellings work, and a slip says what to type instead."""

import subprocess

from cli.help_pages import commands, flags_in, help_of
from cli.root import CLUSTER, RootTest

INSTEAD_OF_A_FILE = {
    "upgrade apply v1.37.3 -f site.yaml": "kubernetesVersion in the file, and run `kcluster apply --file site.yaml`",
    "node remove cka-worker1 --file site.yaml": "`kcluster apply --file site.yaml --prune`",
    "preflight -f site.yaml": "`kcluster apply --file site.yaml --dry-run`",
    "etcd compact --file=site.yaml": "`kcluster exec --file site.yaml --only NAME -- kcluster etcd compact …`",
    "certs generate-csr -f site.yaml": "run it on a control plane",
}
UNKNOWN = "--no-such-flag"


class Spellings(RootTest):
    def test_kubeadms_spelling_of_a_flag_works_and_is_not_listed(self):
        listed = flags_in(help_of("config", "migrate"))
        self.assertEqual(("--new-config" in listed, "--to" in listed), (False, True))
        done = self.run_here("config", "migrate", "--old-config=a", "--new-config=/a", UNKNOWN)
        self.assertIn(f"has no flag {UNKNOWN}", done.stderr)  # the parser names the first word that it does not know

    def test_every_command_with_a_dry_run_takes_yes(self):
        changing = [words for words, text in commands([]) if "--dry-run" in flags_in(text)]
        self.assertIn(["node", "remove"], [list(words) for words in changing])
        for words in changing:
            self.assertNotIn("no flag --yes", self.run_here(*words, "--yes", UNKNOWN).stderr, words)

    def test_the_program_alone_prints_its_help(self):
        done = subprocess.run([str(self.program)], capture_output=True, text=True, timeout=600)
        self.assertEqual((done.returncode, done.stdout), (0, help_of()))

    def test_a_command_without_a_file_says_what_to_run_instead(self):
        for line, remedy in INSTEAD_OF_A_FILE.items():
            done = self.run_here(*line.split())
            self.assertEqual(done.returncode, 3, line)
            self.assertIn("takes no Machines file", done.stderr)
            self.assertIn(remedy, done.stderr)

    def test_the_verbs_of_other_tools_lead_to_apply_and_reset(self):
        self.assertIn("did you mean `kcluster apply --file FILE`", self.run_here("create").stderr)
        self.assertIn("did you mean `kcluster reset --file FILE`?", self.run_here("destroy").stderr)

    def test_a_machines_file_is_not_taken_for_a_damaged_backup(self):
        (self.root / "site.yaml").write_text("apiVersion: kcluster.dev/v1alpha1\nkind: Machines\n")
        self.assertIn("did you mean `--file /site.yaml`?", self.run_here("etcd", "verify", "/site.yaml").stderr)


class Days(RootTest):
    def test_a_flag_takes_days(self):
        for ttl, is_valid in (("7d", True), ("1d12h", True), ("7w", False)):
            done = self.run_here("init", "phase", "certs", "sa", f"--token-ttl={ttl}", "--kubernetes-version=v1.36.3")
            self.assertEqual("invalid duration" not in done.stderr, is_valid, done.stderr)

    def test_a_kubeadm_document_stays_readable_for_kubeadm(self):
        (self.root / "days.yaml").write_text(CLUSTER + "certificateValidityPeriod: 30d\n")
        done = self.run_here("config", "validate", "--config=/days.yaml")
        self.assertEqual(done.returncode, 3)
        self.assertIn("write 720h0m0s", done.stderr)

    def test_the_stores_timeout_is_a_duration_or_seconds(self):
        for timeout, is_valid in (("30s", True), ("2m", True), ("45", True), ("0", False), ("1d", False)):
            done = self.run_here("etcd", "verify", "/none.tar", f"--s3-timeout={timeout}")
            self.assertEqual("from 1s to 1h" not in done.stderr, is_valid, done.stderr)

"""People get short progress and colors; programs get every line, and no colors."""

from cli.root import KCLUSTER, RootTest
from terminal import on_terminal

INIT = ("init", "--config", "/sound.yaml", "--dry-run", "--skip-phases", "preflight,addon-images")


class Progress(RootTest):
    def as_kubeadm(self):
        self.program = self.root / "kubeadm"
        self.program.symlink_to(KCLUSTER)

    def shown(self, *words, **options):
        return on_terminal([self.program, "--rootfs", self.root, *words], **options)[1]

    def test_phases_that_do_not_apply_are_shown_only_on_request(self):
        brief = self.run_here(*INIT).stderr
        self.assertIn("[certs/etcd-ca]", brief)
        self.assertNotIn("skipped", brief)
        for words in ((*INIT, "-v", "1"), (*INIT, "-o", "yaml"), ("init", "phase", "hardening", *INIT[1:4])):
            self.assertIn("[hardening] skipped", self.run_here(*words).stderr, words)
        self.assertIn('"event":"skipped"', self.run_here(*INIT, "--progress", "json").stderr)
        self.as_kubeadm()
        self.assertIn("[hardening] skipped", self.run_here(*INIT).stderr)

    def test_on_a_terminal_a_group_leaves_one_line(self):
        def certificate_lines(*flags):
            kept = (line.rpartition("\033[K")[2] for line in self.shown(*INIT, *flags).split("\r\n"))
            return [line.split()[0] for line in kept if line.startswith("[certs")]

        self.assertEqual(certificate_lines(), ["[certs]"])
        self.assertEqual(certificate_lines("--skip-phases", "certs/sa"), ["[certs]"])
        self.assertEqual(len(certificate_lines("-v", "1")), 11)

    def test_the_live_line_never_wraps(self):
        live = [text for text in self.shown(*INIT, columns=40).split("\r\033[K") if "\n" not in text]
        self.assertEqual(max(map(len, live)), 39)

    def test_only_a_terminal_gets_colors_and_only_if_it_wants_them(self):
        self.assertIn("\033[31merror:\033[0m", self.shown("nonsense"))
        self.assertNotIn("\033", self.shown("nonsense", NO_COLOR="1"))
        self.assertNotIn("\033", self.shown("nonsense", TERM="dumb"))
        self.assertNotIn("\033", self.run_here("nonsense").stderr)
        self.as_kubeadm()
        self.assertNotIn("\033", self.shown("nonsense"))

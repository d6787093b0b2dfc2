"""The command line of `kcluster apply` and `--file`, without machines."""

from cli.root import RootTest


class Machines(RootTest):
    def test_the_printed_example_is_valid_with_and_without_its_optional_keys(self):
        example = self.run_here("config", "print", "machines-defaults").stdout
        complete = example
        for key in ("ssh", "taints", "endpoint", "backup"):
            complete = complete.replace(f"# {key}:", f"{key}:")
        for text in (example, complete):
            done = self.run_here("config", "validate", "--config=-", input=text)
            self.assertEqual((done.stdout, done.stderr), ("ok\n", ""))

    def test_a_reset_that_is_meant_for_other_machines_never_resets_this_one(self):
        file = str(self.root / "sound.yaml")
        before = self.snapshot()
        for words in (
            ["-f", ""],
            ["--force", "--file", ""],
            ["-f", file, "--dry-run"],
            ["--file", file, "phase", "cleanup-node"],
        ):
            with self.subTest(words):
                self.assertEqual((self.run_here("reset", *words).returncode, self.snapshot()), (3, before))

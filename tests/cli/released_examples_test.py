"""The files of every release pass its own `config validate` on a computer that has nothing else, as in a CI job."""

import tarfile
from pathlib import Path

from cli.root import RootTest

RELEASED = Path(__file__).parents[1] / "released"
COMMAND_LINES = {
    "02ef066": ["--config"],
    "e4eb6c9": ["--config"],
    "5c291d5": ["--config"],
    "4ebcbc8": ["--config"],
    "e2c6396": ["--config", "--syntax-only --file", "--syntax-only --config"],
    "70a4f7f": ["--config", "--syntax-only --file", "--syntax-only --config"],
}
WITHOUT_NETWORK = ("unshare", "--map-root-user", "--net")


def files_of(release):
    """Its examples/, and the files that its recorded cluster was made from."""
    with tarfile.open(RELEASED / "examples.tar.xz") as examples:
        for each in examples:
            if each.isfile() and each.name.startswith(release):
                yield each.name, examples.extractfile(each).read()
    for path in RELEASED.glob(f"{release}.tar.xz"):
        with tarfile.open(path) as recorded:
            for each in recorded:
                if each.name in ("./init/root/cluster.yaml", "./laptop/root/machines.yaml"):
                    yield each.name, recorded.extractfile(each).read()


class ReleasedExamples(RootTest):
    def validate(self, flags):
        return self.run_here(
            "config",
            "validate",
            *flags.split(),
            "/cluster.yaml",
            inside=WITHOUT_NETWORK,
            env={"HOME": "/root", "PATH": "/usr/bin"},
        )

    def test_they_pass(self):
        for release, lines in COMMAND_LINES.items():
            files = dict(files_of(release))
            self.assertTrue(files, release)
            for name, content in files.items():
                (self.root / "cluster.yaml").write_bytes(content)
                for flags in lines:
                    with self.subTest(release, file=name, flags=flags):
                        done = self.validate(flags)
                        self.assertEqual((done.returncode, done.stdout), (0, "ok\n"), done.stderr)

    def test_what_config_warns_of_is_an_error_with_file(self):
        (self.root / "cluster.yaml").write_bytes(dict(files_of("4ebcbc8"))["4ebcbc8/proxy-and-mirror.yaml"])
        lenient, strict = self.validate("--config"), self.validate("--file")
        self.assertEqual((lenient.returncode, strict.returncode), (0, 3))
        self.assertIn(strict.stderr.splitlines()[0].removeprefix("error: "), lenient.stderr)

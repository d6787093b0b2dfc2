"""kcluster's releases, built from this repository's history: what they stored must still open."""

import shutil
import subprocess
from pathlib import Path

from .part import Part
from .step import Step


def program(commit: str) -> str:
    return f"bin/kcluster-{commit}/kcluster"


def kcluster(commit: str) -> Part:
    """Unoptimized, and by clang where there is one: that is the quickest build."""

    def build(step: Step) -> None:
        source = str(step.workspace / "source")
        step.run(("git", "clone", "--quiet", "--no-checkout", str(Path(__file__).resolve().parents[3]), source))
        step.run(("git", "-C", source, "checkout", "--quiet", commit))
        if '"fast"' in step.read(("cmake", "-S", source, "--list-presets")):  # ccache may still have its objects
            built = f"{source}/build/fast"
            step.run(("cmake", "-S", source, "--preset", "fast"))
        else:
            built = str(step.workspace / "build")
            step.env["CXX"] = shutil.which("clang++-16") or "c++"
            step.run(("cmake", "-G", "Ninja", "-S", source, "-B", built, "-DKCLUSTER_TESTS=OFF"))
        step.run(("cmake", "--build", built, "--target", "kcluster"))
        shutil.copy(f"{built}/kcluster", step.output(program(commit)))

    return Part(f"kcluster-{commit}", (program(commit),), (commit,), build)


def in_history(commit: str) -> bool:
    """False in a shallow clone and in a source archive."""
    return not subprocess.run(
        ["git", "cat-file", "-e", commit], cwd=Path(__file__).parent, capture_output=True
    ).returncode

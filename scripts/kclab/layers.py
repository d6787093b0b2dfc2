"""Read-only layers over the nodes' root, each what one script of layers/ changed in it.

They are built once and kept in the cache, like the root itself, under a name that changes with all
that decides their content.
"""

import hashlib
import os
import shutil
from collections.abc import Sequence
from pathlib import Path

from kclab import host_settings, mounts
from kclab.locks import turn
from kclab.progress import activity
from kclab.rootfs import LIMIT, ROOTS, TRIES
from kclab.settings import CACHE, PACKAGE
from kclab.shell import LabError, Result, run, say

_SCRIPTS = PACKAGE / "layers"
_ONLINE = ("packages", "mirror", "release")  # the others have no network, so that they change nothing of this machine's
_PROXIES = ("http_proxy", "https_proxy", "no_proxy")


def ensure(name: str, below: Sequence[Path], words: Sequence[str], files: Sequence[Path]) -> Path:
    """The layer that layers/NAME.sh makes over those, the topmost first; the script finds the files
    in /given and gets the words."""
    folder = ROOTS / f"{name}-{_key(name, below, words, files)}"
    with turn(ROOTS):
        if not folder.exists():
            say(f"building the layer {name} of nodes' roots ({' '.join(words) or 'a few seconds'})")
            with activity(f"layer {name} (about 20 s)"):
                _build(folder, name, below, words, files)
    return folder


def _key(name: str, below: Sequence[Path], words: Sequence[str], files: Sequence[Path]) -> str:
    """Twelve hex digits that change whenever the layer would."""
    read = [path.read_text() for path in (_SCRIPTS / f"{name}.sh", *files)]
    text = "\0".join((*(path.name for path in below), *words, *read))
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def _build(folder: Path, name: str, below: Sequence[Path], words: Sequence[str], files: Sequence[Path]) -> None:
    """Builds beside and renames; what needs a network is tried more than once."""
    part = folder.with_name(f".{folder.name}")
    for left in reversed(range(TRIES if name in _ONLINE else 1)):
        mounts.delete(part, within=CACHE)
        done = _attempt(part, name, below, words, files)
        if done.ok:
            (part / "upper").rename(folder)
            mounts.delete(part, within=CACHE)
            return
        if left:
            say(f"{name}: exit {done.code}, tried again: {done.err.strip()[-300:]}")
    last = (done.out + done.err).strip()[-2000:]
    raise LabError(
        f"the layer {name} of nodes' roots was not built: exit {done.code}\n{last}",
        "see that the distribution's package servers are reachable, and run it again",
    )


def _attempt(part: Path, name: str, below: Sequence[Path], words: Sequence[str], files: Sequence[Path]) -> Result:
    given = part / "given"
    for each in ("upper", "work", "root", "given"):
        (part / each).mkdir(parents=True)
    for path in (_SCRIPTS / f"{name}.sh", *files):
        shutil.copy(path, given)
    apart = ["unshare", "--mount", "--pid", "--fork", "--kill-child"]
    if name in _ONLINE:
        _tell_the_way_out(given)
    else:
        apart.append("--net")
        with turn():
            host_settings.apply()  # setup-container.sh needs br_netfilter
    lower = ":".join(map(str, below))
    return run([*apart, str(PACKAGE / "layer.sh"), str(part), lower, f"{name}.sh", *words], timeout=LIMIT)


def _tell_the_way_out(given: Path) -> None:
    """How this machine itself reaches package servers."""
    shutil.copy("/etc/resolv.conf", given)
    acquire = [
        line
        for line in run(["apt-config", "dump"]).check().out.splitlines()
        if line.startswith("Acquire::") and not line.startswith("Acquire::Languages")
    ]
    (given / "apt.conf").write_text("\n".join(acquire) + "\n")
    proxies = {name: os.environ.get(name) or os.environ.get(name.upper()) for name in _PROXIES}
    (given / "proxies").write_text("".join(f"{name}={value}\n" for name, value in proxies.items() if value))

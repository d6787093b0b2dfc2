"""The library versions of Ubuntu 22.04, the oldest that kcluster supports, as conda-forge builds them."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path

from kclab import host
from kclab.locks import turn
from kclab.settings import CACHE, KCLUSTER
from kclab.shell import run

PACKAGES = ("libcurl=7.81.0", "openssl=3.0", "libsystemd0=249", "libstdcxx-ng=12", "libgcc-ng=12")
REPLACED = {"libcurl.so.4", "libssl.so.3", "libcrypto.so.3", "libsystemd.so.0", "libstdc++.so.6", "libgcc_s.so.1"}
HOME = CACHE / "libraries"
ON_NODE = "/opt/oldest"
# A kubeconfig whose server does not answer.
NO_SERVER = b"""current-context: a
contexts: [{name: a, context: {cluster: a, user: a}}]
clusters: [{name: a, cluster: {server: "https://127.0.0.1:1"}}]
users: [{name: a, user: {token: a}}]
"""

required = unittest.skipUnless(shutil.which("micromamba"), "micromamba is not installed")


def folder(packages=PACKAGES):
    prefix = HOME / "_".join(packages).replace("=", "-")
    with turn(HOME):
        if not (prefix / "complete").exists():
            run(["micromamba", "create", "-qy", "-p", str(prefix), "-c", "conda-forge", *packages]).check()
            (prefix / "complete").touch()
    return prefix / "lib"


def libcurl_of_rhel9():
    return folder(("libcurl=7.76.1",)) / "libcurl.so.4"


def install(node):
    """The release program, which looks there first: the node's other programs need their own libraries."""
    with turn(HOME):
        host.provide(("patchelf",))
    libraries = folder()
    names = [path.name for path in libraries.glob("*.so*")]
    node.exec(["mkdir", "-p", ON_NODE]).check()
    node.exec(["tar", "-xC", ON_NODE], run(["tar", "-cC", str(libraries), *names]).check().raw).check()
    with tempfile.TemporaryDirectory() as scratch:
        program = Path(scratch, "kcluster")
        run(["patchelf", "--force-rpath", "--set-rpath", ON_NODE, "--output", str(program), str(KCLUSTER)]).check()
        node.push(program, "/usr/bin/kcluster", "0755")
    loaded = _loaded_replacements(node)
    assert loaded >= REPLACED, loaded


def _loaded_replacements(node):
    """kcluster loads libcurl only for its first request, so ldd would not show it."""
    node.push(NO_SERVER, f"{ON_NODE}/kubeconfig")
    request = ["env", "LD_DEBUG=libs", "kcluster", "token", "list", f"--kubeconfig={ON_NODE}/kubeconfig"]
    return set(re.findall(rf"calling init: {ON_NODE}/(\S+)", node.exec(request).err))

"""Which Kubernetes the tests and the bench run: the newest if it is in the cache, else one that needs no compiling.

KCLUSTER_KUBERNETES=newest or prebuilt makes the choice instead.
"""

import os

from . import cache, kubernetes, prebuilt, versions

VARIABLE = "KCLUSTER_KUBERNETES"
NEWEST, PREBUILT, PREBUILT_STEP, PREBUILT_MINOR = "newest", "prebuilt", "prebuilt-step", "prebuilt-minor"
# The versions before and after an upgrade.
VERSIONS = {
    NEWEST: (versions.PREVIOUS, versions.CURRENT),
    PREBUILT: versions.PREBUILT,
    PREBUILT_STEP: (versions.ENDED[-1], versions.PREBUILT[1]),  # like the newest, with a step of etcd between
    PREBUILT_MINOR: versions.ENDED[-2:],  # for the bench's upgrade; the next one needs a step of etcd first
}


def _is_compiled(version: str) -> bool:
    parts = [kubernetes.kubeadm(version), kubernetes.commands(version)]
    return all(part.is_built(cache.root()) for part in parts)


def _choose(*needed: str) -> str:
    wanted = os.environ.get(VARIABLE)
    if wanted and wanted not in VERSIONS:
        raise SystemExit(f'error: invalid {VARIABLE} "{wanted}"\n  try: {" or ".join(VERSIONS)}')
    return wanted or (NEWEST if all(map(_is_compiled, needed)) or not prebuilt.available() else PREBUILT)


def for_a_new_lab() -> str:
    """It needs no version to upgrade from."""
    return VERSIONS[_choose(versions.CURRENT)][1]


def node_parts(*kubernetes_versions: str) -> list[str]:
    """The groups of parts that nodes of these versions need. The prebuilt ones go with Debian's containerd."""
    own_runtime = set(kubernetes_versions).isdisjoint(versions.PREBUILT)
    return [*kubernetes_versions, "network", *(["containerd"] if own_runtime else [])]


NAME = _choose(*VERSIONS[NEWEST])
PREVIOUS, CURRENT = VERSIONS[NAME]
# The tag of the etcd image that several members pass through between those two.
ETCD_STEP = "3.5.32" if NAME == PREBUILT_STEP else versions.ETCD_STEP

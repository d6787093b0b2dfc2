"""Which Kubernetes versions a first look gets: the newest if they are at hand, else those that need no compiling."""

from kclab.parts import cache, kubernetes, prebuilt
from kclab.parts.versions import CURRENT, PREBUILT, PREVIOUS
from kclab.systems import BUILT


def _worth_downloading(*newest: str) -> bool:
    return prebuilt.available() and not all(kubernetes.commands(each).is_built(cache.root()) for each in newest)


def version() -> str:
    return PREBUILT[-1] if _worth_downloading(CURRENT) else CURRENT


def upgrade_path() -> tuple[str, str]:
    """The versions before and after an upgrade."""
    return PREBUILT if _worth_downloading(PREVIOUS, CURRENT) else (PREVIOUS, CURRENT)


def runtime(kubernetes_version: str) -> str:
    """Debian's containerd goes with the prebuilt versions, as it needs no compiling either."""
    return "debian12" if kubernetes_version in PREBUILT else BUILT


def node_parts(runtime_name: str, *versions: str) -> list[str]:
    """The groups of parts that nodes with this runtime need for these versions."""
    return [*versions, "network", *(["containerd"] if runtime_name == BUILT else [])]

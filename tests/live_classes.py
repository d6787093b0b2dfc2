"""The classes of tests/live, each of which is a job, and what some need beyond two versions of Kubernetes."""

import importlib
import unittest
from functools import cache

from kclab.parts.versions import FIRST_CLUSTER, FIRST_RELEASE, NEXT, PREBUILT
from kclab.settings import REPOSITORY

# These run one at a time. Two clusters of three control planes starve each other on two cores: health checks time out,
# and leaders and the virtual IP keep moving.
LARGE = """TwoSubnets VirtualIpOfThree ApplyTogetherLosingOne WithoutEtcdsStep ThreeControlPlanes
RestoreOfThree FromKubeadm LoadBalancer Recovery VirtualAddress ControlPlanes MaintenanceOfFive
LongLifeOfThree ReconfigureThree Leaving RotateCaOfThree UpgradeBalanced UpgradeNodes UpkeepOfFour
LabCommand Offline OfflineImages RevertOnThree SecondYearOfThree""".split()
# No other lab runs beside these. Four idle nodes take most of a core, so a lab that slows them adds to their cost.
ALONE = ["ApplyTogether", "HighAvailability"]
ON_REQUEST = ["LongLife", "LongLifeOfThree", "EightGigabytes"]  # hours, or 40 GB of disk
# They install the package, or load other libraries into the program that users get.
OPTIMIZED = "OwnMachines FirstScreen Debian13 Debian13Swapped CalicoRecipe OldestLibraries Cka FromImage".split()

_LIVES = "ShortLife RestoresAndUndos RestoresAcrossCaRotations LifeOnAnyNetwork UndoAfterRollback LongLife".split()
_TENANTS = [*_LIVES, *"LongLifeOfThree TwoSubnets FromKubeadm MaintenanceOfThree MaintenanceOfFive".split()]
_KUBEADM_SUITE = "Init Join Reconfigure RotateCa UpgradeNodes".split()
_OLD_CLUSTERS = "FromKubeadm OldClusterOfOne".split()
_RECORDED_ON_PREBUILT = """FirstReleaseData FourthReleaseData FourthReleaseSite FifthReleaseData FifthReleaseSite
SixthReleaseData SixthReleaseSite""".split()
# Further groups of the lab's components, and who needs them.
PARTS = {
    "client": _TENANTS,
    "containerd": ["BareAndOffline", "Inherited"],
    "e2e": _KUBEADM_SUITE,
    "path": _OLD_CLUSTERS,
    "inherited": ["Inherited", "InheritedRestored"],
    "metrics-server": ["MetricsServer"],
    "addons": ["Curriculum", "NamedAddonsLater"],
    "named-addons": ["EveryKey", "KeptVolumes", "UndeleteCases"],
    "firewall": [
        "UndeleteCases",
        "Journey",
        "Firewall",
        "FirewallByHand",
        "FirewallToCalico",
        "BareAndOffline",
        "OwnMachines",
    ],
    NEXT: ["PreRelease"],
    FIRST_CLUSTER: ["FirstRelease"],
    FIRST_RELEASE: ["FirstRelease"],
    **dict.fromkeys(PREBUILT, _RECORDED_ON_PREBUILT),
}
# Where the others run two patch releases of the prebuilt Kubernetes, these run two of its minor versions.
ACROSS_A_MINOR = ["HighAvailability", "WithoutEtcdsStep"]
# They cross a minor version, name the newest one or need containerd 2, so the prebuilt Kubernetes will not do.
NEWEST_ONLY = [
    *_TENANTS,
    *_KUBEADM_SUITE,
    *_OLD_CLUSTERS,
    *"""PreRelease FirstRelease Debian13 Debian13Swapped CalicoRecipe
FilesThroughALife Recipes UpgradeBalanced UpgradeEtcdPatch UpgradePlan Upgrade
Runtimes RuntimesTheOtherWay Cka WrongCgroupDriver RevertOnThree""".split(),
]


@cache
def files() -> dict[str, str]:
    """By name, the file of each class that has tests."""
    found: dict[str, str] = {}
    for path in sorted((REPOSITORY / "tests/live").glob("*_test.py")):
        module = importlib.import_module(f"live.{path.stem}")
        classes = {type(test) for suite in unittest.defaultTestLoader.loadTestsFromModule(module) for test in suite}
        own = sorted(each.__name__ for each in classes if each.__module__ == module.__name__)
        found |= dict.fromkeys(own, f"tests/live/{path.name}")
    return found

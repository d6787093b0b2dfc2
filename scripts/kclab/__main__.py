"""The command line: scripts/lab."""

import argparse
import sys
from collections.abc import Sequence
from typing import TypeAlias

from kclab import commands, nodes, progress
from kclab.cluster import TOOLS
from kclab.parts.versions import CURRENT, PREBUILT
from kclab.settings import CONTROL, CONTROL_PLANES, WORKERS
from kclab.shell import LabError
from kclab.systems import RUNTIMES

# The class has no public name, only public use.
Parsers: TypeAlias = "argparse._SubParsersAction[argparse.ArgumentParser]"


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(prog="scripts/lab", description="Real Kubernetes nodes here.")
    common = argparse.ArgumentParser(add_help=False)
    # Given before or after the command alike; absent means KCLUSTER_LAB, or else "main".
    common.add_argument("--lab", default=argparse.SUPPRESS, help="which lab, of several at once")
    top.add_argument("--lab", default=None, help=argparse.SUPPRESS)
    commands_of = top.add_subparsers(required=True, metavar="COMMAND")
    _cluster(commands_of, common)
    _node(commands_of.add_parser("node", help="start, stop or enter one node"), common)
    return top


def _add(
    where: Parsers, common: argparse.ArgumentParser, name: str, text: str, run: object
) -> argparse.ArgumentParser:
    made: argparse.ArgumentParser = where.add_parser(
        name, help=text, description=text, parents=[common]
    )
    made.set_defaults(run=run)
    return made


def _cluster(where: Parsers, common: argparse.ArgumentParser) -> None:
    up = _add(where, common, "up", "build what is missing, make a cluster", commands.up)
    up.add_argument("--with", dest="tool", choices=TOOLS, default=TOOLS[0])
    up.add_argument("--version", help=f"Kubernetes version; default: {CURRENT}, or conda-forge's "
                    f"{PREBUILT[-1]} if micromamba is installed and {CURRENT} is not built yet")
    up.add_argument("--config", help="a configuration instead of scripts/kclab/cluster.yaml")
    up.add_argument("--control-planes", type=int, choices=range(1, len(CONTROL_PLANES) + 1), default=1,
                    help="several run behind haproxy")
    up.add_argument("--workers", type=int, choices=range(len(WORKERS) + 1), default=len(WORKERS))
    _system(up)
    up.add_argument("--no-build", action="store_true", help="use the existing build")
    join = _add(where, common, "join", "boot a node and make it a worker", commands.join)
    join.add_argument("name", metavar="NODE")
    join.add_argument("--with", dest="tool", choices=TOOLS, default=TOOLS[0])
    join.add_argument("--version", help=f"Kubernetes version; default: the one that {CONTROL} was made with")
    _system(join)
    seed = _add(where, common, "seed", "put a Kubernetes version into a node", commands.seed_node)
    seed.add_argument("name", metavar="NODE")
    seed.add_argument("version", metavar="VERSION")
    kubectl = _add(where, common, "kubectl", f"kubectl on {CONTROL}", commands.kubectl)
    kubectl.add_argument("words", nargs=argparse.REMAINDER)
    parts = _add(where, common, "parts", "build components and images", commands.parts)
    parts.add_argument("groups", nargs="*")
    _add(where, common, "machine", "test the package on a machine with its own kernel", commands.machine)
    _add(where, common, "routes", "give the nodes of a cluster by kubeadm their pod network", commands.routes)
    _add(where, common, "status", "list the nodes of every lab", commands.status)
    _add(where, common, "down", "remove the lab with its nodes and networks", commands.down)


def _system(made: argparse.ArgumentParser) -> None:
    made.add_argument("--runtime", choices=RUNTIMES,
                      help="containerd of new nodes: the lab's own, or that of a Debian release")
    made.add_argument("--resolved", action="store_true", help="new nodes run systemd-resolved")


def _node(made: argparse.ArgumentParser, common: argparse.ArgumentParser) -> None:
    where = made.add_subparsers(required=True, metavar="ACTION")
    for name, (text, run) in nodes.ACTIONS.items():
        action = _add(where, common, name, text, run)
        action.add_argument("name", metavar="NAME")
        if name == "up":
            action.add_argument("--address", help="needed for names the lab has no address for")
            _system(action)
        if name in ("down", "kill"):
            action.add_argument("--forget", action="store_true", help="delete its disks, too")
        if name == "exec":
            action.add_argument("argv", nargs=argparse.REMAINDER, metavar="COMMAND")


def main(argv: Sequence[str] | None = None) -> int:
    chosen = parser().parse_args(argv)
    if chosen.run in (commands.up, commands.join, nodes.up):
        progress.report_when_quiet()
    try:
        return chosen.run(chosen) or 0
    except LabError as error:
        print(f"error: {error}", file=sys.stderr)
        if error.remedy:
            print(f"  try: {error.remedy}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())

"""The manual's short recipes, typed on real nodes as they stand on their pages, in the order of SECTIONS."""

from __future__ import annotations

import re
import unittest

from kclab import Node
from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_etcd_step, bring_images, bring_programs
from kclab.settings import KCLUSTER
from kclab.shell import Result
from live.clusters import booted, made
from live.consoles import DOCS, Command, console_sections, recipes

SECTIONS = (
    ("nodes.md", "Add a worker"),
    ("certificates.md", "Giving a user access"),
    ("backup.md", "Taking backups"),
    ("guides/restore-by-hand.md", "One control plane"),
    ("certificates.md", "Renewing"),
    ("troubleshooting.md", "A full etcd"),
    ("nodes.md", "Add a control plane"),
    ("upgrade.md", "By hand"),
    ("nodes.md", "Remove a node"),
    ("troubleshooting.md", "Where to begin"),
)
INSTALL_KUBELET = f"/usr/share/kcluster/setup-kubetools.sh {CURRENT}"


class Recipes(unittest.TestCase):
    """One control plane of the previous version, and what the recipes add to it."""

    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = made(cls, "liverec", version=PREVIOUS)
        cls.cluster.wait_ready()
        bring_images(cls.cluster.control, CURRENT)
        bring_etcd_step(cls.cluster.control)

    def node(self, name: str) -> Node:
        """A node that a recipe is the first to name is booted for it."""
        node = self.cluster.lab.node(name)
        if node.leader() is None:
            booted(self.cluster.lab, name, PREVIOUS)
            bring_images(node, CURRENT)
            bring_etcd_step(node)
            node.push(KCLUSTER, "/usr/bin/kcluster", "0755")
        return node

    def type(self, command: Command, printed: str) -> Result:
        done = self.node(command.node).exec(["bash", "-c", f"cd && {command.in_lab(printed)}"], timeout=300)
        self.assertEqual(done.code, 0, f"{command.line}\n{done.out}\n{done.err}")
        return done

    def follow(self, lines: list[Command]) -> None:
        printed = ""
        for command in lines:
            if command.line == INSTALL_KUBELET:  # these nodes have no packages; cka_test.py runs the script
                bring_programs(self.node(command.node), CURRENT)
            else:
                printed = self.type(command, printed).out

    def tearDown(self) -> None:
        """A person takes longer from one recipe to the next than the cluster does to settle."""
        self.cluster.wait_settled()


def _name(place: int, title: str) -> str:
    return f"test_{place:02}_" + re.sub(r"\W+", "_", title.lower()).strip("_")


_RECIPES = [(title, recipe) for page, title in SECTIONS
            for recipe in recipes(console_sections((DOCS / page).read_text())[title])]
for _place, (_title, _recipe) in enumerate(_RECIPES, 1):
    setattr(Recipes, _name(_place, _title),
            lambda self, _lines=_recipe.commands: self.follow(_lines))

"""Follows a page of docs/guides on real nodes, in a terminal of 80 columns.

`cat FILE` stands for a file that the reader has written, so it is created with what the page shows. Any other command
must succeed, unless the page shows its error, and must print most of the lines that the page shows, numbers aside.
With KCLUSTER_RECORD=1, which scripts/captures sets, the output on the page is replaced instead.
"""

import os
import re
import unittest
from concurrent.futures import ThreadPoolExecutor

from kclab.cluster import CONFIG
from kclab.parts.versions import CURRENT
from kclab.settings import CACHE, KUBERNETES
from live.changes import sh
from live.clusters import own_lab
from live.consoles import DOCS, console_sections, recipes
from live.protected_site import ProtectedSite
from live.recording import screen_text, without_secrets
from terminal import on_terminal

RECORD = bool(os.environ.get("KCLUSTER_RECORD"))


def with_lab_settings(text):
    """Adds the documents that a cluster needs on the lab's machine."""
    init, _, *components = CONFIG.read_text().split("---\n")
    return "---\n".join([text, re.sub(r".*(localAPIEndpoint|advertiseAddress|criSocket).*\n", "", init), *components])


def shape(line):
    return re.sub(r"\(.*\)|token \w+|\S*\d\S*|cka-\w+", "#", line).split()


class Guide(unittest.TestCase):
    def boot(self, lab, names, version=KUBERNETES):
        self.site = ProtectedSite(own_lab(type(self), lab), names, version)
        for node in self.site.nodes:
            self.site.cluster.equip(node)
        self.prepare_reader()

    def prepare_reader(self):
        self.site.laptop.push(CACHE / f"bin/kubernetes-{self.site.version}/kubectl", "/usr/bin/kubectl", "0755")
        sh(self.site.laptop, r"printf 'StrictHostKeyChecking accept-new\nLogLevel ERROR\n' >/root/.ssh/config")
        self.in_lab, self.printed = {}, ""

    def open(self, name):
        self.page = DOCS / "guides" / name
        self.unread = console_sections(self.page.read_text())
        self.addCleanup(lambda: self.assertEqual(list(self.unread), [], "sections that were not run"))

    def adapted(self, text):
        for on_page, instead in self.in_lab.items():
            text = text.replace(on_page, instead)
        return text

    def type(self, node, line, fails=False):
        """All that it wrote to the terminal."""
        machine = self.site.laptop if node == "laptop" else self.site.lab.node(node)
        code, written = on_terminal(machine.command(["bash", "-ec", line]))
        self.assertEqual(code != 0, fails, f"{node}# {line}\n{screen_text(written)}")
        return written

    def create(self, node, name, text):
        text = text.replace(f"kubernetesVersion: {CURRENT}", f"kubernetesVersion: {KUBERNETES}")
        whole = with_lab_settings(text) if "kind: ClusterConfiguration" in text else text
        self.type(node, f"cat >{name} <<'END'\n{self.adapted(whole)}END")

    def run_command(self, command):
        if command.line.startswith("cat "):
            self.create(command.node, command.line.removeprefix("cat "), "\n".join([*command.output, ""]))
            return command.output
        fails = any(line.startswith("error:") for line in command.output)
        self.printed = printed = screen_text(self.type(command.node, self.adapted(command.in_lab(self.printed)), fails))
        lines = without_secrets(printed).splitlines()
        if command.output and not RECORD:
            missing = [line for line in command.output if shape(line) not in map(shape, lines)]
            self.assertLess(len(missing), len(command.output) / 2, f"{command.line} lacks {missing}:\n{printed}")
        return lines

    def follow(self, title, at_once=1):
        """Runs that section's commands, and returns the lines that each printed."""
        section = self.unread.pop(title)
        commands = [command for recipe in recipes(section) for command in recipe.commands]
        with ThreadPoolExecutor(at_once) as pool:
            outputs = list((pool.map if at_once > 1 else map)(self.run_command, commands))
        if RECORD:
            self.record(section, commands, outputs)
        return outputs

    def record(self, section, commands, outputs):
        """A command that the page shows without output stays so."""
        recorded, rest = "", section
        for command, output in zip(commands, outputs, strict=True):
            prompt = f"{command.node}# {command.line}"
            before, _, rest = rest.partition("\n".join([prompt, *command.output, ""]))
            recorded += before + "\n".join([prompt, *(output if command.output else []), ""])
        self.page.write_text(self.page.read_text().replace(section, recorded + rest))

"""The operations of tests/life_steps.py, as an administrator runs them on one or several control planes."""

import json
from concurrent.futures import ThreadPoolExecutor
from itertools import count

from kclab.parts.chosen import CURRENT
from kclab.shell import say, wait
from live.changes import kcluster, sh
from live.remedies import paste, root_causes
from live.sequences import MANIFESTS
from live.strike import strike

PLAN = "/root/restore.json"
ROTATE = "certs rotate-ca --yes --restart-workloads"
SETTINGS = {
    "apiserver": "--set apiServer.extraArgs.audit-log-maxage={}",
    "scheduler": "--set scheduler.extraArgs.kube-api-burst=1{}0",
    "etcd": "--set etcd.local.extraArgs.snapshot-count=1{}000",
    "kubelet": "--set kubelet.maxPods=1{}",
    "san": "--apiserver-cert-extra-sans name{}.test",
}


class CommandError(Exception):
    """A command ended with an error."""


class KilledError(Exception):
    """A command was killed, as its step asked."""


class Operations:
    """`number` makes a step's values its own, and is the same when the step is repeated."""

    def __init__(self, nodes):
        self.nodes, self.first = nodes, nodes[0]
        self.backups = []
        self._events, self._killed_at = count(1), 0

    def perform(self, step, number, killed_at=0):
        self._events, self._killed_at = count(1), killed_at
        getattr(self, step.operation)(step.variant, number)

    def _kills(self, event):
        return event["event"] in ("began", "did") and next(self._events) == self._killed_at

    def run(self, line, node=None):
        argv = ["kcluster", *line.split(), "--progress=json", "-o", "json"]
        done = strike(node or self.first, argv, self._kills)
        if done.killed:
            raise KilledError(f"{line}, after {done.events[-1]}")
        if done.code:
            raise CommandError("\n".join([f"`{line}` on {(node or self.first).name}:", *done.words]))
        return json.loads(done.out)

    def run_on_others(self, line):
        return [self.run(line, node) for node in self.nodes[1:]]

    def upgrade(self, *_):
        self.run(f"upgrade apply {CURRENT} --yes --ignore-preflight-errors=SystemVerification")
        self.run_on_others("upgrade node")

    def rollback(self, *_):
        for node in self.nodes[:0:-1]:
            if self.run("upgrade status", node)["upgrade"] and "rolled back" not in sh(node, "kcluster upgrade status"):
                self.run("upgrade rollback --yes", node)
        self.run("upgrade rollback --yes")

    def reconfigure(self, variant, number):
        self.run(f"reconfigure apply --yes {SETTINGS[variant].format(number)}")
        self.run_on_others("reconfigure node")

    def unconfigure(self, *_):
        self.run("reconfigure rollback --yes")
        self.run_on_others("reconfigure node")

    def encryption(self, variant, _):
        by_name, node = {node.name: node for node in self.nodes}, self.first
        while not (outcome := self.run(f"encryption {variant}", node)["encryption"])["finished"]:
            node = by_name[outcome["nodes"][0]]

    def renew(self, variant, _):
        self.run(f"certs renew {variant}")
        self.run_on_others(f"certs renew {variant}")

    def rotation(self):
        return json.loads(kcluster(self.first, "certs", "rotate-ca", "--status", "-o", "json").out or "{}").get(
            "rotation"
        )

    def stage(self, variant, _):
        """The next stage of the rotation that is under way, or the first of a new one."""
        begin = "--rollback" if variant == "back" else "" if self.rotation() else variant
        if self.run(f"{ROTATE} {begin}")["rotation"]["stage"] != "done":
            self.run_on_others(ROTATE)

    def rotate(self, variant, number):
        self.stage(variant, number)
        while self.rotation():
            self.stage(variant, number)

    def backup(self, _, number):
        self.run(f"etcd backup /root/backup{number}.tar")
        self.backups.append(f"/root/backup{number}.tar")

    def backup_for(self, variant):
        return self.backups[-1 if variant == "newest" else 0]

    def restore(self, variant, number):
        backup = self.backup_for(variant)
        if len(self.nodes) == 1:
            self.run(f"etcd restore {backup} --force")
            return
        if not self.first.exec(["test", "-e", f"{PLAN}.{number}"]).ok:
            self.run(f"etcd restore plan {backup} --to {PLAN}.{number}")
        for node in self.nodes:
            node.push(self.first.read(f"{PLAN}.{number}"), PLAN, "0600")
            node.push(self.first.read(backup), "/root/restored.tar", "0600")
        self._restore_members("/root/restored.tar")

    def undo(self, *_):
        if len(self.nodes) == 1:
            self.run("etcd restore --undo --force --discard-writes")
            return
        if not self.first.exec(["test", "-e", PLAN]).ok:
            raise CommandError("nothing was restored\n  try: restore first")
        self._restore_members("--undo --discard-writes")
        for node in self.nodes:
            sh(node, f"rm {PLAN}; systemctl restart kubelet")  # as the command asks

    def _restore_members(self, source):
        receipts = ",".join(self.run(f"etcd restore stop --plan {PLAN}", node)["receipt"] for node in self.nodes)
        for node in self.nodes:
            self.run(f"etcd restore build {source} --plan {PLAN} --receipt {receipts}", node)
        self._killed_at = 0  # the others would wait for the killed one
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: self.run(f"etcd restore start --plan {PLAN}", node), self.nodes))

    def network(self, variant, _):
        self.run(f"init phase pod-network --pod-network {variant}")

    def balancer(self, *_):
        for node in self.nodes + self.nodes[:1] * (len(self.nodes) > 1):
            self.run("reconfigure endpoint --api-balancer", node)

    def edit(self, component, number):
        path, flag = f"{MANIFESTS}/{component}.yaml", f"--log-flush-frequency={number + 5}s"
        if not self.first.exec(["test", "-e", path]).ok:
            raise CommandError(f"{path} is set aside\n  try: finish the interrupted command")
        script = f"/--log-flush-frequency/d; s/^    - {component}$/&\\n    - {flag}/"
        sh(self.first, f"sed '{script}' {path} >/root/edited; grep -q -- {flag} /root/edited; mv /root/edited {path}")
        wait(f"{component} to have {flag}", 60, lambda: self._runs_with(flag), 1)

    def _runs_with(self, flag):
        """A kubelet that has started without an API server, as after a killed command, may need doctor's remedy."""
        if self.first.exec(["pgrep", "-f", "--", flag]).ok:
            return True
        for cause in root_causes(self.first):
            if cause["name"] == "manifest-not-applied":
                say(f"{cause['what']}: {cause['remedy']}")
                paste(self.first, cause["remedy"])
        return False

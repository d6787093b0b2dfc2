"""Follows a finding through every command that shows it, and through the monitor's messages."""

import json
import re
import sys
from pathlib import Path

import real_servers
from kclab.settings import GATEWAY
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.protected_site import FROM_FILE

TOKEN = "B0123-secret-token"
ROUND = "systemctl start kcluster-monitor.service"
KUBECTL = "export KUBECONFIG=/etc/kubernetes/admin.conf; "
ONLY_BY_HAND = """mkdir -p /etc/systemd/system/kcluster-monitor.timer.d; cd /etc/systemd/system/kcluster-monitor.timer.d
printf '[Timer]\\nOnActiveSec=\\nOnActiveSec=1d\\n' >test.conf; systemctl daemon-reload
systemctl restart kcluster-monitor.timer"""


class Inbox:
    """A web server at the lab's gateway."""

    def __init__(self, stack, lab, pem=None):
        (self.port,) = real_servers.free_ports(1)
        self.record = lab.folder / f"inbox-{self.port}"
        self.record.write_text("")
        self.read = 0
        program = [sys.executable, str(Path(__file__).parents[1] / "servers/inbox.py"), GATEWAY, str(self.port)]
        argv = ["ip", "netns", "exec", lab.switch, *program, str(self.record), *([str(pem)] if pem else [])]
        stack(real_servers.running(argv, f"{self.record}.log", {}))
        self.url = f"http://{GATEWAY}:{self.port}"

    def requests(self, path):
        return [each for each in map(json.loads, self.record.read_text().splitlines()) if each["path"] == path]

    def new_messages(self):
        """The texts since the last call."""
        found = [json.loads(each["body"])["text"] for each in self.requests(f"/hook/{TOKEN}")]
        new, self.read = found[self.read :], len(found)
        return new

    def notify(self):
        """The key of a Machines file."""
        return {"url": f"{self.url}/hook/{TOKEN}", "heartbeat": f"{self.url}/alive/{TOKEN}", "delay": "0s"}


class Findings:
    """For a test case with a `site` and an `inbox`."""

    @property
    def control(self):
        return self.site.first.control

    def findings(self, node=None):
        return json.loads(kcluster(node or self.control, "status", "-o", "json").out)["findings"]

    def news(self):
        """After a round on each worker, and two on each control plane."""
        for node in self.site.named("worker"):
            if node.leader():
                sh(node, ROUND)
        for node in self.site.named("control-plane"):
            if node.leader():
                sh(node, f"{ROUND}; {ROUND}")
        return self.inbox.new_messages()

    def assert_found(self, name, says, severity="problem", is_for_doctor=True):
        """Returns its line in `status --file`. A node's `doctor` leaves another node's faults to that node."""
        wait(name, 30, lambda: any(re.search(says, each["what"]) for each in self.findings()), 1)
        (found,) = (each for each in self.findings() if re.search(says, each["what"]))
        self.assertEqual((found["name"], found["severity"]), (name, severity))
        code = 5 if severity == "problem" else 0
        on_node, with_file = (
            kcluster(self.control, "status", "--exit-code"),
            self.site.run("status", "--exit-code", *FROM_FILE),
        )
        self.assertEqual((on_node.code, with_file.code), (code, code), on_node.out + with_file.out)
        self.assertRegex(on_node.out, f"(?m)^{severity}: .*{says}")
        if is_for_doctor:
            diagnosis = json.loads(kcluster(self.control, "doctor", "-o", "json").out)
            self.assertIn(name, [each["name"] for each in diagnosis["causes"] + diagnosis["risks"]])
        self.assertIn(f'kcluster_finding{{name="{name}"', kcluster(self.control, "status", "-o", "prometheus").out)
        (message,) = self.news()
        self.assertRegex(message, f"(?m)^{severity}: .*{says}")
        (line,) = re.findall(f"(?m)^{severity}: .*{says}.*", with_file.out)
        return line

    def paste(self, line, *more):
        """Its last command, where the reader of `status --file` is. The laptop has no kubectl."""
        command = " ".join([line.split("`")[-2], *more])
        place, before = (self.control, KUBECTL) if command.startswith("kubectl") else (self.site.laptop, "")
        return place.exec(["bash", "-ec", before + command], timeout=900).check()

    def assert_gone(self, says, limit=30):
        try:
            wait("no finding", limit, lambda: not self.findings(), 1)
        except Exception as error:
            raise AssertionError(self.findings()) from error
        self.assertEqual(result(self.site.laptop, "status", "--exit-code", *FROM_FILE)["findings"], [])
        (message,) = self.news()
        self.assertRegex(message, f"(?m)^resolved: .*{says}")
        self.assertNotRegex(message, "(?m)^(problem|warning):")

"""What a step's systemd unit does with the processes of a hook. The agent is asked directly, as over ssh."""

import base64
import json
import unittest

from kclab.shell import wait
from live.changes import sh
from live.clusters import unmade

DAEMON = "setsid sleep 600 >/dev/null 2>&1 & echo $! >/root/daemon"
FACTS = dict.fromkeys(("command", "node", "role", "address", "version", "previous_version", "moment"), "")
UNITS = "systemctl list-units --all --plain --no-legend 'kcluster-step-*'"


class Steps(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = unmade(cls, "livesteps").control

    def ask_agent(self, **request):
        self.node.push(f"{json.dumps(request)}\n".encode(), "/root/request")
        return json.loads(sh(self.node, "kcluster agent </root/request").splitlines()[-1])["result"]

    def start_hook(self, line, seconds=300):
        hook = {"name": "mine", "run": ["sh", "-c", line], "undo": [], "seconds": seconds, "retry": False}
        given = base64.b64encode(json.dumps(hook | {"action": "run", "facts": FACTS}).encode()).decode()
        self.ask_agent(op="step-begin", summary="hook", argv=["kcluster", "agent", "--hook=-"], input=given)

    def start_daemon(self, then, seconds=300):
        sh(self.node, "rm -f /root/daemon")
        self.start_hook(f"{DAEMON}; {then}", seconds)
        wait("the daemon", 30, lambda: self.node.exec(["test", "-s", "/root/daemon"]).ok)

    def exit_code(self):
        wait("the step's end", 30, lambda: not self.ask_agent(op="step-running"))
        return self.ask_agent(op="step-end")["exit"]

    def assert_nothing_is_left(self):
        wait("the unit's end", 30, lambda: not sh(self.node, UNITS))
        self.assertFalse(self.node.exec(["pgrep", "-f", "^sleep 60[01]"]).ok)

    def test_a_daemon_outlives_its_step_and_holds_up_no_other(self):
        self.start_daemon("true")
        self.assertEqual(self.exit_code(), 0)
        self.start_hook("sleep 1; kill -0 $(cat /root/daemon)")
        self.assertEqual(self.exit_code(), 0)
        sh(self.node, "kill $(cat /root/daemon)")
        self.assert_nothing_is_left()

    def test_a_timeout_ends_all_of_the_hooks_processes(self):
        self.start_daemon("sleep 601", seconds=2)
        self.assertEqual(self.exit_code(), 1)
        self.assert_nothing_is_left()

    def test_so_does_stopping_the_unit_or_killing_its_kcluster(self):
        for ending in ("systemctl stop 'kcluster-step-*'", "kill -KILL $(pgrep -x kcluster)"):
            with self.subTest(ending):
                self.start_daemon("sleep 601")
                sh(self.node, ending)
                self.assertNotEqual(self.exit_code(), 0)
                self.assert_nothing_is_left()

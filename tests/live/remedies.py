"""Follows what `kcluster doctor` advises, as a person would."""

import json

from kclab.shell import wait
from live.changes import kcluster

# Without an API server, nine in ten of the kubelet's lines are about mirror pods.
POST_MORTEM = """
kcluster history
kcluster doctor
journalctl -u kubelet -u containerd -o short-precise --since=-6min | grep -v 'mirror pod'
"""


def post_mortem(node):
    """What a failed test prints, because its nodes are gone afterwards."""
    return node.exec(["sh", "-c", POST_MORTEM]).out


def paste(node, remedy):
    """Runs the first command of a remedy, as it was printed."""
    return node.exec(["bash", "-ec", remedy.split("`")[1]], timeout=300).check()


def diagnosis(node):
    return json.loads(kcluster(node, "doctor", "-o", "json").out)


def root_causes(node):
    return [cause for cause in diagnosis(node)["causes"] if cause["root"]]


def await_causes(node, limit=90):
    """The root causes, once there are any that are more than a component's start."""
    found = []

    def settled():
        found[:] = root_causes(node)
        return found and not any(cause["what"].startswith("starting for") for cause in found)

    try:
        wait(f"doctor to find a cause on {node.name}", limit, settled, 1)
    except Exception as error:
        raise AssertionError(kcluster(node, "doctor").out) from error
    return found


def await_health(*nodes, limit=120):
    for node in nodes:
        try:
            wait(f"a healthy {node.name}", limit, lambda node=node: kcluster(node, "doctor").ok, 1)
        except Exception as error:
            raise AssertionError(kcluster(node, "doctor").out) from error

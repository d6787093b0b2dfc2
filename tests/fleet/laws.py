"""What holds for every command with -f, whatever happens to its driver or to a machine."""

import base64
import re

from fleet.simulation import Fleet, Run

LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kcluster-control-plane"
# Calls that change nothing. A fault there leaves what a fault at the changing call before it leaves.
READING = re.compile(
    r"(attach|facts|time|probe|has|list|read.*|journal|spool|responding|preview-files|check-quorum|step-running|"
    r"running-containers|"
    r"missing-images|kubelet-start|kube-proxy-rules|data-set-aside|restored-objects|run kcluster .*check-expiration.*|"
    r"etcd-(members|data|revision)|api GET .*|api POST .*dryRun.*|run bash .*|"
    r"run kcluster .*(status|plan|preflight|members|--dry-run).*)"
)
# Waits, and the only steps of commands that show no plan.
UNPLANNED = (
    "wait until the node is ready",
    "wait until its workloads are ready",
    "wait until its kube-proxy works",
    "fetch a backup",
    "defragment etcd's members",
)


def changing_calls(run: Run) -> list:
    return [call for call in run.calls if not READING.fullmatch(call[1])]


def unannounced_actions(run: Run) -> list[str]:
    """Those that no row of a plan had shown when they began."""

    def was_shown(event):
        row = rf"(?m)^(\d+ +)?{re.escape(event['machine'])} +{re.escape(event['text'])}"
        return event["text"] in UNPLANNED or re.search(row, run.out.encode()[: event["printed"]].decode())

    began = [event for event in run.progress if event["event"] == "began"]
    return [f"{event['machine']}: {event['text']}" for event in began if not was_shown(event)]


def leftovers(fleet: Fleet) -> list[str]:
    machines = fleet.machines()
    found = [f"{name} holds {lock}" for name, machine in machines.items() for lock in machine["locks"]]
    if not any(machine.get("members") and "kube-apiserver" in machine["pods"] for machine in machines.values()):
        return found
    for name, node in fleet.nodes().items():
        marks = [key for key in node["metadata"].get("annotations", {}) if "maintenance" in key or "hooks" in key]
        found += [f"{name} has {mark}" for mark in marks]
        if node["spec"].get("unschedulable"):
            found.append(f"{name} is cordoned")
    for secret in fleet.api("/api/v1/namespaces/kube-system/secrets")["items"]:
        if "bootstrap-token" in secret["metadata"]["name"]:
            description = base64.b64decode(secret["data"].get("description", "")).decode()
            if (
                description and "usage-bootstrap-authentication" in secret["data"]
            ):  # init's own has none; as with kubeadm, it lasts a day
                found.append(f"a token is left: {description}")
    if (fleet.api(LEASE) or {}).get("spec", {}).get("holderIdentity"):
        found.append("the cluster lock is held")
    return found


def broken_laws(run: Run, stops_etcd: bool = False) -> list[str]:
    incidents = [each for each in run.incidents if not (stops_etcd and "quorum" in each)]
    return incidents + [f"not in the plan: {each}" for each in unannounced_actions(run)]

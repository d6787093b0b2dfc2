"""Where kcluster differs from kubeadm on purpose: one table for the comparisons and for docs/kubeadm.md.

python3 tests/compare/differences.py prints it as that page has it.
"""

from __future__ import annotations

import difflib
import re
from dataclasses import dataclass
from typing import Optional


@dataclass(frozen=True)
class Difference:
    command: str
    what: str  # with its reason, as the page says it
    path: str = ""  # a pattern of the paths it shows in; empty: it shows in no file or object
    drop: str = ""  # what is left out of both sides before they are compared there


UNKNOWN = r" *unknownField:.*\n( +a: 1\n)?"  # as tests/compare/configs and the random patches have it

ROWS = [
    Difference("all", "Exit code 2 for failed preflight checks, 3 for an invalid command line or configuration; kubeadm "
               "exits with 1 for everything."),
    Difference("all", "An interrupted init, join or upgrade continues when it is run again, and a finished one changes "
               "nothing. Its state is in /var/lib/kcluster (mode 0700)."),
    Difference("all", "Commands that change a node take turns, and those that restart etcd or an API server take turns "
               "in the whole cluster."),
    Difference("all", "Commands of kcluster's own: apply, exec, reboot, agent, virtual-ip, api-balancer, "
               "preflight, status, check, doctor, audit, etcd, encryption, pod-network, "
               "expire-volumes, join-command, node remove, reconfigure, bundle, history, recover, upgrade status and rollback, certs recover, "
               "rotate-ca and approve-serving, config diff and generate."),
    Difference("all", "-o go-template has no define, template, break, continue, slice or escaping functions. Templates "
               "print whole numbers without an exponent."),
    Difference("configuration", "Unknown keys of kubeadm.k8s.io documents are refused, with the nearest known one; "
               "kubeadm's init warns and ignores them."),
    Difference("configuration", "Keys of KubeletConfiguration and KubeProxyConfiguration that kcluster does not know are "
               "kept, with a warning: a newer kubelet may know them. kubeadm drops them.",
               r"var/lib/kubelet/config.yaml|object/ConfigMap/kube-system/(kubelet-config|kube-proxy)", UNKNOWN),
    Difference("configuration", "Without kubernetesVersion the installed kubelet's version is used; no label is looked "
               "up on the internet."),
    Difference("configuration", "A bootstrap token may have expires without ttl; in kubeadm the default ttl contradicts "
               "it."),
    Difference("configuration", "RootlessControlPlane is refused: kubeadm itself is replacing it by user namespaces."),
    Difference("configuration", "The health check timeout of 0s that kubeadm config migrate writes means the default, "
               "4m0s."),
    Difference("configuration", "kcluster puts quotes around a key or value that is just `<<`, because YAML 1.1 "
               "would read it as a merge key."),
    Difference("--patches", "Unknown fields that a patch adds to a static pod are kept; kubeadm drops them.",
               r"etc/kubernetes/manifests/.*\.yaml", UNKNOWN),
    Difference("--patches", "A patch whose value has the wrong type is refused with the path in the pod."),
    Difference("init, join", "Kubernetes v1.34 to v1.37 are each deployed as the kubeadm of that minor version does it; "
               "kubeadm deploys its own minor version and the one before, with its own images."),
    Difference("--patches", "kubeproxydaemonset applies to every version; kubeadm has it since 1.37."),
    Difference("init, join", "Only certificates of RSA keys have the key usage keyEncipherment (RFC 8813); kubeadm does "
               "the same since 1.38."),
    Difference("init, join", "The binding kubeadm:apiserver-kubelet-client is created for every version, also by a "
               "control-plane join."),
    Difference("init, join", "A joining node uses the address from which it reaches the cluster, also as its default "
               "advertise address. If that, or init's advertise address, is not the address of the "
               "default route, the kubelet gets it as --node-ip. With kubeadm all nodes behind a NAT "
               "interface, as in VirtualBox, register the same address."),
    Difference("init, join", "If the environment names a proxy, the pod and Service ranges, the cluster's DNS "
               "suffixes, the endpoint, an external etcd and the machine's own networks are added to "
               "NO_PROXY of the control plane and kube-proxy. Add nodes in other networks yourself."),
    Difference("init, join", "--node-name is converted to lower case, as the kubelet does; kubeadm creates certificates "
               "for a name that the node then does not have."),
    Difference("init, join", "Preflight also checks disk, clock, kernel modules, the advertise address, the runtime's "
               "sandbox image, the cgroup drivers of kubelet and runtime, ports 10248 and 2381, and "
               "that an external CA has signed everything."),
    Difference("init, join", "Pod and Service ranges that overlap each other or the machine's network get a warning. "
               "init refuses only a pod range that the built-in pod network cannot work with."),
    Difference("init, join", "cgroup v1 is a warning where failCgroupV1 is false; kubeadm 1.35 and later refuse it."),
    Difference("init, join", "Swap is an error if the kubelet would not start with it (failSwapOn); kubeadm warns."),
    Difference("init, join", "Preflight pulls images over CRI and shows their progress. They are pulled side by side "
               "unless the configuration says imagePullSerial: true."),
    Difference("init", "Existing certificates are refused if they have expired, were signed by another CA, do not match "
               "their key, or lack a name or usage; kubeadm warns about some of these and continues."),
    Difference("init", "etcd's data directory gets mode 0700 even if it existed, and may contain a lost+found."),
    Difference("init, join", "If etcd's imageTag has a digest, etcd gets the flags of the version in that tag. kubeadm "
               "1.34 then writes the flags of etcd 3.5."),
    Difference("init", "Objects that are already correct are left alone, with the labels, annotations and fields that "
               "users have added to them; kubeadm's update removes those additions."),
    Difference("init", "Phases of kcluster's own: controller-accounts (creates the controllers' service accounts, for "
               "which the controller manager needs five seconds), addon-images, firewall-image, pod-network, leaders, "
               "virtual-ip (with --virtual-ip), api-balancer (with --api-balancer), encryption (with "
               "--encrypt-secrets), hardening and approve-serving (with --profile hardened)."),
    Difference("init", "Clusters created with `--profile hardened` or `--encrypt-secrets` need files in "
               "/etc/kubernetes/hardening and /etc/kubernetes/encryption on every control plane. `kcluster join` creates "
               "them; copy them before kubeadm joins a control plane. `config diff` lists them."),
    Difference("init", "Without --config, a phase on a control plane that has been running starts from the cluster's "
               "configuration: the stored one, from the API server or from etcd, or else one rebuilt from the node's "
               "files. An existing kubelet-config stays. kubeadm, and kcluster under that name, start from the defaults."),
    Difference("join", "The kubelet's certificate is signed before the kubelet first starts (phase kubelet-bootstrap), "
               "with a key that never leaves the node; bootstrap-kubelet.conf, which holds the token, is not written."),
    Difference("join", "Preflight checks the node first and the cluster's requirements after discovery (phases "
               "preflight/node and preflight/cluster)."),
    Difference("join", "A further control plane has all its files before its kubelet first starts. Its etcd member "
               "becomes a voting member once it is in sync (phase etcd-promote, after etcd-join); kubeadm does both in "
               "etcd-join."),
    Difference("join", "A further control plane also checks the version of an external etcd; kubeadm does so only in "
               "init."),
    Difference("join", "A control plane shares the cluster's virtual IP (phase control-plane-join/virtual-ip). After "
               "kubeadm's join, `kcluster reconfigure endpoint --virtual-ip` does that."),
    Difference("join", "A node starts its API balancer if the cluster has them (phases api-balancer and api-balancer-sync). "
               "Before kubeadm's join, `kcluster api-balancer install` does that."),
    Difference("token", "`token create` refuses a token or other flags beside --config; kubeadm ignores the token."),
    Difference("token", "`token list` prints one aligned table."),
    Difference("reset", "Only files that kubeadm, kcluster or the kubelet created are removed, kcluster's own CNI "
               "configuration included; others are listed, and --clean-network removes those of a pod network. "
               "Encryption keys are retired, not deleted. kubeadm empties the directories and keeps CNI "
               "configurations."),
    Difference("reset", "Only the kubelet's own mounts below /var/lib/kubelet are unmounted; others and busy ones stay, "
               "are listed, and the exit code is 1. kubeadm unmounts everything and deletes what is below."),
    Difference("reset", "Refuses if the other etcd members would lose their quorum, or have none, or if its own etcd runs "
               "but times out for 30 s; `--allow-quorum-loss` continues anyway. kubeadm warns and continues."),
    Difference("reset", "Without etcd's manifest, /var/lib/etcd is kept; kubeadm empties it."),
    Difference("certs", "`certs renew` restarts the components that use a renewed certificate, and "
               "checks that each serves the new one; --no-restart leaves that to you, as kubeadm does."),
    Difference("certs", "`certs renew` takes several names and --within-days, and renews a certificate embedded in "
               "kubelet.conf; a kubeconfig without one is skipped, where kubeadm stops."),
    Difference("certs", "A renewed certificate never expires earlier than the old one, unless `certs renew` has "
               "--shorten or a certificateValidityPeriod other than the default; kubeadm always sets the configured "
               "lifetime."),
    Difference("certs", "A kubeconfig that trusts additional CAs still trusts them after its renewal."),
    Difference("certs", "`certs check-expiration` also works if a CA certificate is missing."),
    Difference("certs", "`certs generate-csr` creates no requests for an external etcd, and names all existing files "
               "before it writes any."),
    Difference("upgrade", "`upgrade plan` needs no internet: without a version it offers those whose images are on the "
               "node. It shows the order of the nodes and exits with 2 if it finds a problem. kube-proxy's version "
               "is its image tag."),
    Difference("upgrade", "Checks change nothing: the components' health is queried instead of running CreateJob's pod. "
               "etcd members, deprecated APIs in use, removed flags and feature gates, and disruption budgets are "
               "checked as well."),
    Difference("upgrade", "Downgrades are refused; kubeadm allows one minor version."),
    Difference("upgrade", "Only the differences between the versions are applied: manual changes stay, absent objects stay "
               "absent, and settings that only the ConfigMaps have are not applied. kubeadm writes everything anew "
               "from the ConfigMaps; --reset-manual-changes does that for a node's files."),
    Difference("upgrade", "Corefile plugins without a known migration are kept with a warning; kubeadm stops "
               "(CoreDNSUnsupportedPlugins)."),
    Difference("upgrade", "`upgrade apply` replaces etcd and the control plane in one step with the kubelet stopped, and "
               "rolls everything back if one fails; kubeadm replaces them one by one. The API server's client "
               "certificate for kubelets loses its group once the binding that replaces it exists."),
    Difference("upgrade", "etcd goes up a minor version only from the patch that etcd asks for (3.6.11 for several "
               "members, 3.5.32); kubeadm does not check."),
    Difference("upgrade", "kubeadm's feature gates that the target no longer has leave the stored configuration, and "
               "PublicKeysECDSA becomes encryptionAlgorithm; kubeadm 1.37 goes on with RSA keys."),
    Difference("upgrade", "Phases of kcluster's own: backup, kubelet-access, renew-certs, "
               "control-plane/raft-snapshot, swap, health and verify. kubeadm's copies in /etc/kubernetes/tmp are not made."),
    Difference("upgrade", "`upgrade` without a subcommand shows the order for this cluster, and `upgrade node` has "
               "--drain. Its phases are named like those of apply; on a worker all but kubelet-config are skipped. A "
               "phase that is run alone belongs to the upgrade that is under way."),
    Difference("upgrade", "`upgrade diff` also shows etcd's manifest and the cluster's objects, with 3 lines of context "
               "by default (kubeadm: none)."),
    Difference("config", "`config images` refuses flags that --config would override, and defaults to the installed "
               "kubelet's version."),
    Difference("config", "`config migrate` keeps comments, order and documents of other programs."),
    Difference("version", "`version -o json` has no goVersion and lists the Kubernetes minor versions that can be "
               "deployed."),
    Difference("completion", "Also for fish, and for phases, certificates, versions, the Machines file's machines and "
               "other values of flags."),
]


def table() -> str:
    """As docs/kubeadm.md has it."""
    return "".join(f"| {row.command} | {row.what} |\n" for row in ROWS)


def intended(path: str, theirs: Optional[str], ours: Optional[str]) -> bool:
    if theirs is None or ours is None:
        return False
    for row in ROWS:
        if row.path and re.fullmatch(row.path, path):
            theirs, ours = (re.sub(row.drop, "", side, flags=re.M) for side in (theirs, ours))
    return theirs == ours


def unintended(theirs: dict[str, str], ours: dict[str, str]) -> str:
    """The differences that no row intends, as diffs from kubeadm's text to kcluster's; "" for none."""
    lines = []
    for path in sorted(theirs.keys() | ours.keys()):
        if not intended(path, theirs.get(path), ours.get(path)):
            lines += difflib.unified_diff(theirs.get(path, "").splitlines(), ours.get(path, "").splitlines(),
                                          f"kubeadm {path}", f"kcluster {path}", lineterm="")
    return "\n".join(lines)


if __name__ == "__main__":
    print(table(), end="")

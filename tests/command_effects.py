"""Every command, by its effect. A new one fails tests/cli/laws_test.py until it is listed here, and one that changes
a node or the cluster then runs under the laws of tests/live/laws_test.py. So the gate runs each on a real node."""

from kclab.parts.chosen import CURRENT

SMALL_IMAGE = "registry.k8s.io/example/tool:1"
# They change neither a node's set-up nor the cluster; some fetch or write what they are asked for.
# tests/live/harmless_test.py runs each with these arguments.
ONLY_READ = {
    **dict.fromkeys(
        """upgrade status, check, doctor, audit, etcd members, etcd status, etcd alarm list, virtual-ip check,
token list, token generate, reconfigure status, certs check-expiration, certs certificate-key, encryption status,
config print machines-defaults, config print machines, config print schema, config print reset-defaults,
config print upgrade-defaults, config print init-defaults, config print join-defaults, config images list,
config diff, kubeconfig list, completion bash, completion zsh, completion fish, history,
version""".replace("\n", " ").split(", "),
        "",
    ),
    "upgrade plan": CURRENT,
    "upgrade diff": CURRENT,
    "preflight": "--config /root/cluster.yaml",
    "etcd verify": "/root/backup.tar",
    "etcd backups": "/root/backups",
    "etcd drill": "/root/backup.tar",
    "etcd objects": "/root/backup.tar namespaces",
    "etcd decrypt": "/root/backup.tar --to /srv/plain.tar",
    "etcd restore plan": "/root/backup.tar --to /srv/plan.json",
    "reconfigure plan": "--set scheduler.extraArgs.v=3",
    "certs generate-csr": "--config /root/cluster.yaml --cert-dir /srv/pki --kubeconfig-dir /srv/kubeconfigs",
    "kubeconfig user": "--client-name ana",
    "config images pull": f"--image {SMALL_IMAGE}",
    "config generate": "ubuntu@cka-worker1",
    "config validate": "--config /root/cluster.yaml",
    "config migrate": "--old-config /root/cluster.yaml",
    "bundle verify": "/srv/bundle.tar",
    "man": "--output-dir /srv/man",
}

# Any other command must show in tests/unit/upgrade/rewriting_commands.cpp that it keeps what people have edited on a
# control plane, unless one of these reasons holds.
NOT_TRIED_ON_EDITS = {
    "it changes only etcd or API objects": """etcd compact, etcd defrag, etcd alarm disarm, etcd move-leader,
        etcd remove-member, node remove, token create, token delete, join-command, certs approve-serving,
        etcd undelete, expire-volumes, kubeconfig revoke""",
    "it writes only files of its own": """etcd backup, bundle create, bundle load, status, pod-network install,
        pod-network remove, pod-network sync, virtual-ip sync, api-balancer install, api-balancer sync""",
    "it is asked to create or remove the node's files": "init, join, reset",
    "it drives other machines, whose control planes it changes by commands that are tried": "apply, agent",
    "it only runs the user's program, or restarts the machine": "exec, reboot",
    "it moves whole manifests back": "recover",
    "it is asked to undo an edit": "config revert",
    "it is a part of `etcd restore` for several members, and the simulated cluster has one": """etcd restore stop,
        etcd restore build, etcd restore start""",
}

# A control plane that `apply` made goes through these. The lines with a file are typed on another machine.
FROM_A_FILE = (
    "apply --yes --file machines.yaml",
    "api-balancer install 192.168.1.20",
    "api-balancer sync",
    "exec --file machines.yaml -- systemctl restart kubelet",
    "reboot --yes --file machines.yaml",
    "agent",
    "kubeconfig revoke root --yes --file machines.yaml",
)
# Then through these, between which it has no API server. RECEIPT is what the first one prints.
RESTORE_STEPS = (
    "etcd restore stop --plan /root/plan.json",
    "etcd restore build /root/first.tar --plan /root/plan.json --receipt RECEIPT",
    "etcd restore start --plan /root/plan.json",
)

# One control plane goes through all of these, in this order. A line that begins with ! has to be refused.
# Between a change and its rollback stand the changes that the rollback must keep. REVISION is the current one.
ROLLBACKS = {
    "upgrade rollback": "upgrade apply",
    "reconfigure rollback": "reconfigure apply",
    "etcd restore --undo": "etcd restore",
}
SEQUENCE = (
    f"upgrade apply {CURRENT} --yes",
    "upgrade node",
    "reconfigure address --yes --endpoint cka-control:6443",
    "reconfigure endpoint cka-control:6443",
    "reconfigure adopt --yes",
    "init phase upload-config all",
    "reconfigure apply --yes --set apiServer.extraArgs.event-ttl=2h",
    "reconfigure node",
    "encryption rotate",
    "certs renew all",
    "certs recover",
    "certs approve-serving",
    "token create abcdef.0123456789abcdef",
    "token delete abcdef",
    "join-command",
    "status --install-timer --textfile /root/kcluster.prom",
    "status --monitor --install-timer",
    "!init --config /root/cluster.yaml",
    "!join 192.168.1.20:6443 --token abcdef.0123456789abcdef --discovery-token-unsafe-skip-ca-verification",
    "etcd compact REVISION",
    "etcd defrag",
    "etcd alarm disarm",
    "etcd move-leader cka-control",
    "!etcd remove-member cka-control",
    "!node remove cka-control --force",
    "etcd backup /root/backups --keep 1",
    "etcd undelete /root/backups --namespace default --yes",
    "pod-network remove",
    "pod-network install",
    "pod-network sync",
    "virtual-ip sync",
    "expire-volumes",
    f"bundle create --kubernetes-version {CURRENT} --to /root/bundle.tar",
    "bundle load /root/bundle.tar",
    "recover",
    "config revert --missing-objects",
    "reconfigure rollback --yes",
    "upgrade rollback --yes",
    "encryption disable",
    "certs rotate-ca front-proxy --yes --ignore-workloads",
    "etcd restore /root/first.tar --force",
    "encryption enable",
    "etcd restore --undo --force --discard-writes",
    "reset --force",
)

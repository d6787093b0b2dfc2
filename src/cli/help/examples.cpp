#include "cli/help/examples.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace kcluster {
namespace {

constexpr Example kExamples[] = {
    {"", "config generate cka-control cka-worker1 cka-worker2 > cluster.yaml",
     "Describe your machines in a file"},
    {"", "apply -f cluster.yaml", "Create or update a whole cluster from one file"},
    {"", "doctor", "Find out what is wrong with this node"},
    {"init", "--pod-network-cidr 10.244.0.0/16 --pod-network bridge",
     "Create a cluster with the built-in pod network"},
    {"init", "--virtual-ip 192.168.1.10 --upload-certs",
     "Create the first of several control planes"},
    {"init", "--config kubeadm.yaml --dry-run", "Show what a configuration file would create"},
    {"init phase", "control-plane scheduler", "Write the scheduler's static pod manifest again"},
    {"init phase", "pod-network --pod-network calico",
     "Install a pod network in a cluster that has none"},
    {"join", "192.168.1.20:6443 --token $TOKEN --discovery-token-ca-cert-hash sha256:$HASH",
     "Join as a worker; kcluster join-command prints this line"},
    {"join", "--config join.yaml", "Join with a JoinConfiguration"},
    {"join phase", "preflight --config join.yaml", "Only check whether this node can join"},
    {"join-command", "", "Print the command for a worker"},
    {"join-command", "--control-plane", "Print the command for another control plane"},
    {"apply", "-f cluster.yaml", "Show the plan, ask, and carry it out"},
    {"apply", "-f cluster.yaml --prune", "Also remove the nodes and add-ons that left the file"},
    {"apply", "-f cluster.yaml --replace cka-worker1", "Bring back a machine that was reinstalled"},
    {"preflight", "", "Check this node with the default settings"},
    {"preflight", "--config kubeadm.yaml", "Check it for a configuration file"},
    {"reset", "--clean-network", "Remove Kubernetes and the pod network from this node"},
    {"reset", "--file cluster.yaml", "Delete the cluster on all machines"},
    {"reset phase", "remove-etcd-member", "Only remove this node's etcd member"},
    {"node remove", "cka-worker2", "Drain a node and remove it"},
    {"status", "", "Show the cluster as this node sees it"},
    {"status", "-f cluster.yaml --watch", "Watch all machines"},
    {"status", "-f cluster.yaml --exit-code -o json", "Report the health to a script"},
    {"check", "", "Test the cluster from this node"},
    {"check", "-f cluster.yaml", "Test it from every machine"},
    {"doctor", "", "Diagnose this node"},
    {"doctor", "-f cluster.yaml", "Diagnose all machines"},
    {"doctor", "--to support.tar", "Also collect logs and files for a bug report"},
    {"audit", "--all", "List every check, not only the failures"},
    {"audit", "-f cluster.yaml", "Audit all machines"},
    {"audit", "--fail-on fail -o json", "Fail a pipeline if a check fails"},
    {"history", "", "List the commands that changed this node"},
    {"history", "-f cluster.yaml", "Show who ran what on all machines"},
    {"recover", "", "Start the kubelet again after a command was killed"},
    {"upgrade", "", "Show which node to upgrade next"},
    {"upgrade", "apply v1.37.3", "Upgrade the first control plane"},
    {"upgrade plan", "v1.37.3", "Show what would change, and what prevents the upgrade"},
    {"upgrade plan", "-f cluster.yaml v1.37.3", "The same over ssh, with every node's kubelet"},
    {"upgrade diff", "v1.37.3", "Show the changes to manifests and objects"},
    {"upgrade apply", "v1.37.3", "Upgrade the first control plane"},
    {"upgrade apply", "v1.37.3 --bundle v1.37.3.tar", "Take the images from a bundle"},
    {"upgrade apply phase", "preflight v1.37.3", "Only run the checks and pull the images"},
    {"upgrade node", "--drain", "Drain this node, upgrade it, and uncordon it"},
    {"upgrade node phase", "kubelet-config", "Only update the kubelet's configuration"},
    {"upgrade rollback", "", "Return this control plane to the previous version"},
    {"upgrade rollback", "-f cluster.yaml", "Roll back all machines"},
    {"upgrade status", "", "Show where an interrupted upgrade stopped"},
    {"reconfigure plan", "--config kubeadm.yaml", "Show what a file would change and restart"},
    {"reconfigure apply", "--set kubelet.maxPods=200", "Change a setting of the kubelets"},
    {"reconfigure apply", "--apiserver-cert-extra-sans api.example.com",
     "Add a name to the API server's certificate"},
    {"reconfigure node", "", "Apply the cluster's changed settings to this node"},
    {"reconfigure adopt", "", "Store the flags that you added to the manifests by hand"},
    {"reconfigure address", "192.168.1.30", "Move this control plane to its new address"},
    {"reconfigure address", "--endpoint 192.168.1.30:6443",
     "Point a worker to the control plane that moved"},
    {"reconfigure endpoint", "api.example.com:6443", "Use a load balancer"},
    {"reconfigure endpoint", "--virtual-ip 192.168.1.10", "Use a virtual IP"},
    {"reconfigure endpoint", "--api-balancer", "Use a balancer on each node"},
    {"reconfigure rollback", "", "Undo the last change"},
    {"reconfigure status", "", "List the nodes that still have the old settings"},
    {"reboot", "-f cluster.yaml", "Reboot all machines in turn"},
    {"reboot", "-f cluster.yaml --update", "Install the system's updates, and take a bad one back"},
    {"reboot", "-f cluster.yaml --off", "Switch the cluster off before a power cut"},
    {"exec", "-f cluster.yaml -- uptime", "Run a program on all machines"},
    {"etcd", "status", "Show the members' health and sizes"},
    {"etcd", "backup monday.tar", "Take a backup"},
    {"etcd", "restore monday.tar", "Restore it"},
    {"etcd members", "", "List the members"},
    {"etcd status", "", "Show the members' health and sizes"},
    {"etcd status", "-f cluster.yaml", "The same over ssh"},
    {"etcd alarm list", "", "List the active alarms"},
    {"etcd alarm disarm", "", "Allow writes again after you have freed space"},
    {"etcd compact", "", "Drop all old revisions"},
    {"etcd defrag", "", "Return unused space to the file system"},
    {"etcd move-leader", "cka-control2", "Make another member the leader"},
    {"etcd remove-member", "cka-control3", "Remove the member of a lost machine"},
    {"etcd backup", "monday.tar", "Take one backup"},
    {"etcd backup", "/var/backups --keep 7 --install-timer",
     "Take one every day, and keep the newest seven"},
    {"etcd backup", "s3://backups/prod --key-file backup.key", "Upload an encrypted backup"},
    {"etcd backups", "s3://backups/prod", "List the backups in a bucket"},
    {"etcd verify", "monday.tar", "Check a file for damage"},
    {"etcd verify", "s3://backups/prod --key-file backup.key",
     "Check the newest backup in a bucket"},
    {"etcd verify", "-f cluster.yaml", "Check that the file's key opens its newest backup"},
    {"etcd decrypt", "s3://backups/prod --key-file backup.key --to prod.tar",
     "Download the newest backup as a plain archive"},
    {"etcd objects", "monday.tar --namespace shop --changed", "See what a namespace has lost"},
    {"etcd objects", "monday.tar -n shop configmap/prices -o yaml", "Print an object as it was"},
    {"etcd undelete", "monday.tar --namespace shop", "Bring a deleted namespace back"},
    {"etcd drill", "monday.tar", "Test a restore without touching the cluster"},
    {"etcd restore", "monday.tar", "Restore a cluster with one control plane"},
    {"etcd restore", "--file cluster.yaml", "Restore all machines from the newest off-site backup"},
    {"etcd restore", "--file spare.yaml --rehearsal", "Try a whole recovery on spare machines"},
    {"etcd restore plan", "monday.tar", "Write restore.json, and print the commands for each node"},
    {"etcd restore stop", "--plan restore.json", "Stop this control plane, and print its receipt"},
    {"etcd restore build", "monday.tar --plan restore.json --receipt $SECOND,$THIRD",
     "Build the data, with the receipts of the other two nodes"},
    {"etcd restore start", "--plan restore.json",
     "Start this control plane with the restored data"},
    {"pod-network install", "", "Add a node that kubeadm joined to the bridge network"},
    {"pod-network sync", "", "Repair this node's routes now"},
    {"pod-network remove", "--dry-run", "Show what would be removed from this node"},
    {"api-balancer install", "10.0.1.20",
     "Reconnect a node that was away while all control planes were replaced"},
    {"api-balancer sync", "", "Update the API servers now"},
    {"virtual-ip check", "", "Check whether this node can hold the address"},
    {"virtual-ip sync", "", "Update the peers now"},
    {"expire-volumes", "--dry-run", "Show which deleted volumes are due"},
    {"certs check-expiration", "--warn-days 30", "Fail if a certificate expires within 30 days"},
    {"certs renew", "all", "Renew this node's certificates"},
    {"certs renew", "all --install-timer", "Renew them automatically before they expire"},
    {"certs renew", "all -f cluster.yaml", "Renew them on all control planes"},
    {"certs rotate-ca", "all -f cluster.yaml", "Replace all CAs on all machines"},
    {"certs rotate-ca", "all --compromised -f cluster.yaml", "Replace leaked keys at once"},
    {"certs rotate-ca", "--status", "Show which node is next"},
    {"certs recover", "", "Recover this control plane"},
    {"certs recover", "-f cluster.yaml", "Recover all machines"},
    {"certs approve-serving", "--install-timer", "Approve valid requests automatically"},
    {"certs generate-csr", "--config kubeadm.yaml", "Create the requests for a new control plane"},
    {"certs certificate-key", "", "Print a new key"},
    {"encryption enable", "", "Encrypt all Secrets, including the existing ones"},
    {"encryption rotate", "-f cluster.yaml", "Replace the key on all control planes"},
    {"encryption disable", "", "Store Secrets in plain text again"},
    {"encryption status", "", "Show which key protects how many Secrets"},
    {"token create", "--ttl 1h --print-join-command",
     "Create a token for one hour, and print the join command"},
    {"token list", "", "List the tokens and when they expire"},
    {"token delete", "abcdef", "Delete a token by its ID"},
    {"token generate", "", "Print a token for init --token"},
    {"kubeconfig user", "carol --file cluster.yaml > carol.conf",
     "Create a kubeconfig for one of the file's users"},
    {"kubeconfig user", "--client-name jane --org dev > jane.conf",
     "Create a kubeconfig for a member of the group dev"},
    {"kubeconfig list", "--file cluster.yaml", "Show who has access"},
    {"kubeconfig revoke", "carol --file cluster.yaml", "End the access of one person"},
    {"config generate", "192.168.1.20 192.168.1.21 > cluster.yaml",
     "Write a file for one control plane and one worker"},
    {"config validate", "--file cluster.yaml", "List every error in a file"},
    {"config migrate", "--old-config old.yaml --to new.yaml", "Convert a v1beta3 file to v1beta4"},
    {"config print machines-defaults", "> cluster.yaml", "Start a file for kcluster apply"},
    {"config print machines", "> cluster.yaml", "Describe the running cluster for kcluster apply"},
    {"config print schema", "> kcluster.schema.json", "Let your editor check cluster.yaml"},
    {"config print init-defaults", "> kubeadm.yaml", "Start a file for init"},
    {"config print join-defaults", "> join.yaml", "Start a file for join"},
    {"config print reset-defaults", "> reset.yaml", "Start a file for reset"},
    {"config print upgrade-defaults", "> upgrade.yaml", "Start a file for upgrade"},
    {"config images list", "--kubernetes-version v1.37.3", "List the images of a version"},
    {"config images pull", "--kubernetes-version v1.37.3", "Pull them before an upgrade"},
    {"config diff", "", "Find changes that were made to this node by hand"},
    {"config diff", "-f cluster.yaml", "Find them on all nodes"},
    {"config revert", "/var/lib/kubelet/config.yaml", "Go back to the version that last worked"},
    {"config revert", "--dry-run", "Show what would be reverted of the files that doctor blames"},
    {"bundle create", "-f cluster.yaml --sign-key sign.pem", "Download all that a cluster needs"},
    {"bundle create", "-f cluster.yaml --from v1.36.8", "Also cover the upgrade and its rollback"},
    {"bundle create", "--to v1.37.3.tar --sign-key sign.pem",
     "Save and sign the images of the installed version"},
    {"bundle verify", "v1.37.3.tar --bundle-key sign.pub", "Check a bundle's signature and images"},
    {"bundle load", "v1.37.3.tar --bundle-key sign.pub",
     "Import a bundle into this node's runtime"},
    {"completion bash", "> /etc/bash_completion.d/kcluster", "Install the completion for bash"},
    {"completion zsh", "> /usr/local/share/zsh/site-functions/_kcluster",
     "Install the completion for zsh"},
    {"completion fish", "> ~/.config/fish/completions/kcluster.fish",
     "Install the completion for fish"},
    {"version", "-o short", "Print only the version number"},
    {"agent", "", "Serve requests on standard input"},
    {"man", "--output-dir /usr/local/share/man/man1", "Install the man pages"},
    {"man", "--format markdown --output-dir docs/reference",
     "Update the reference in the source tree"},
};

std::string followed_by(const std::string& start, std::string_view rest) {
  return rest.empty() ? start : fmt::format("{} {}", start, rest);
}

/// Breaks only before a long flag, which keeps each value with its flag.
std::string continued(std::string line, const std::string& margin, std::size_t width) {
  std::string text;
  while (line.size() > width) {
    const auto flag = line.rfind(" --", width - 2);
    if (flag == std::string::npos || flag < line.find_first_not_of(' ')) break;
    text += line.substr(0, flag) + " \\\n";
    line.replace(0, flag, margin + " ");
  }
  return text + line + "\n";
}

}  // namespace

std::string Example::line() const {
  return followed_by(followed_by("kcluster", command), arguments);
}

std::span<const Example> all_examples() { return kExamples; }

std::vector<Example> examples_of(std::string_view path) {
  const auto command = trim(path.substr(std::min(path.find(' '), path.size())));
  std::vector<Example> found;
  std::ranges::copy_if(kExamples, std::back_inserter(found),
                       [&](const Example& each) { return each.command == command; });
  return found;
}

std::string examples_text(std::span<const Example> examples, std::size_t indent,
                          std::size_t width) {
  const std::string margin(indent, ' ');
  std::vector<std::string> parts;
  for (const auto& each : examples)
    parts.push_back(fmt::format("{}# {}\n{}", margin, each.purpose,
                                continued(margin + each.line(), margin, width)));
  return join(parts, "\n");
}

}  // namespace kcluster

#include <vector>

#include "config/machines.h"
#include "config/schema.h"
#include "config/user_phase.h"

namespace kcluster {
namespace {

using enum Type;
constexpr Field kSsh[] = {
    {"user", text, {}, "login name, with sudo rights; default: from your ssh configuration"},
    {"port", integer, {}, "ssh port; default: from your ssh configuration"},
    {"identityFile", text, {}, "private key; default: from your ssh configuration or agent"},
    {"host", text, {}, "name or address for ssh; default: the machine's address"},
};
constexpr Field kMachineTaint[] = {
    {"key", text, {}, "the taint's key"},
    {"value", text, {}, "the taint's value, if it has one"},
    {"effect", text, {}, "NoSchedule, PreferNoSchedule or NoExecute"},
};
constexpr Field kMachine[] = {
    {"name", text, {}, "name of the Node"},
    {"address", text, {}, "IP address at which the other machines reach it"},
    {"role", text, {}, "control-plane or worker"},
    {"ssh", object, kSsh, "ssh settings that differ for this machine"},
    {"labels", text_map, {}, "labels of the Node; labels set by others stay"},
    {"taints", texts_or_objects, kMachineTaint,
     "taints such as `dedicated=batch:NoSchedule`; `[]` lets pods run on a control plane"},
};
constexpr Field kSharedEndpoint[] = {
    {"virtualIP", text, {}, "free address in the control planes' subnet, which they share"},
};
constexpr Field kStore[] = {
    {"endpoint", text, {}, "URL of the store; default: `$AWS_ENDPOINT_URL`, else AWS"},
    {"region", text, {}, "region of the bucket; default: `$AWS_REGION`, else us-east-1"},
    {"caFile", text, {}, "certificate of the store's private CA"},
    {"credentialsFile",
     text,
     {},
     "AWS credentials file; default: the AWS variables, else `~/.aws/credentials`"},
    {"profile", text, {}, "profile in the credentials file; default: `$AWS_PROFILE`"},
};
constexpr Field kBackup[] = {
    {"enabled",
     boolean,
     {},
     "false removes the timers; default: true with any other key here, and for a new cluster"},
    {"changes",
     boolean,
     {},
     "also save etcd's changes every minute; default: true, unless the cluster already has backup "
     "timers without them"},
    {"schedule", text, {}, "schedule in systemd.time(7) format; default: daily"},
    {"keep",
     integer,
     {},
     "how many of the newest backups to keep; default: 7; 0 without keepFor keeps all"},
    {"keepFor", text, {}, "also keep all backups for this long, such as 30d"},
    {"directory",
     text,
     {},
     "directory on each control plane; default: /var/lib/kcluster/backups; in a cluster from "
     "version 0.4.0 or kubeadm, /var/backups unless `enabled` is true"},
    {"destination", text, {}, "`s3://BUCKET/PREFIX`, instead of a directory"},
    {"s3", object, kStore, "settings of the S3-compatible store"},
    {"keyFile", text, {}, "key that decrypts backups; without publicKey it also encrypts them"},
    {"publicKey",
     text,
     {},
     "file with an X25519 public key or age recipients; the nodes then get no key that decrypts"},
    {"encrypt", boolean, {}, "false allows unencrypted uploads"},
    {"drill", boolean, {}, "test each new backup by restoring it into a temporary etcd"},
};
constexpr Field kUser[] = {
    {"name", text, {}, "the name that the audit log shows"},
    {"role", text, {}, "`view`, `edit`, `admin`, `cluster-admin` or another ClusterRole"},
    {"namespaces", text_or_texts, {}, "where the role holds; default: in the whole cluster"},
};
constexpr Field kNotify[] = {
    {"url", text, {}, "URL that gets each message, such as a Slack webhook or an ntfy topic"},
    {"urlFile", text, {}, "file that contains that URL, which is a secret"},
    {"urlEnv", text, {}, "environment variable that contains it"},
    {"format", text, {}, "`slack`, `ntfy` or `json`; default: by the URL's host, else `json`"},
    {"command", text, {}, "shell command that gets each message as input, on a control plane"},
    {"heartbeat", text, {}, "URL that is requested every minute while the cluster's API works"},
    {"heartbeatFile", text, {}, "file that contains that URL"},
    {"heartbeatEnv", text, {}, "environment variable that contains it"},
    {"delay", text, {}, "how long a finding must last, or be gone, before a message; default: 5m"},
};
constexpr Field kCredentials[] = {
    {"username", text, {}, "login name"},
    {"passwordFile", text, {}, "file that contains the password"},
    {"passwordEnv", text, {}, "environment variable that contains the password, instead of a file"},
};
constexpr Field kLoginKey{"credentials", object, kCredentials, "login for this server"};
constexpr Field kCaFileKey{"caFile", text, {}, "certificate of this server's private CA"};
constexpr Field kByRole{"role", text, {}, "only on machines with this role"};
constexpr Field kByLabels{"labels", text_map, {}, "only on machines with these labels"};
constexpr Field kByNames{"machines", text_or_texts, {}, "only on the machines with these names"};
constexpr Field kMirror[] = {
    {"url", text, {}, "URL of the mirror, with a path if it has projects"},
    kCaFileKey,
    kLoginKey,
};
constexpr Field kRegistry[] = {
    {"name", text, {}, "the registry as image names have it, such as docker.io"},
    {"mirrors", objects, kMirror,
     "servers that are tried in this order, before the registry itself"},
    kCaFileKey,
    {"plainHTTP", boolean, {}, "the registry does not use TLS"},
    {"testImage", text, {}, "image that each machine pulls to test these settings"},
    kLoginKey,
};
constexpr Field kHttpProxy[] = {
    {"http", text, {}, "URL of the proxy"},
    {"https", text, {}, "URL of the proxy for HTTPS; default: the same"},
    {"noProxy",
     text_or_texts,
     {},
     "hosts, domains and ranges to reach directly; the cluster's own are added"},
    kLoginKey,
};
constexpr Field kNodeFile[] = {
    {"path", text, {}, "absolute path on the machines"},
    {"source", text, {}, "local file to copy, up to 8 MiB"},
    {"content", text, {}, "the text itself, instead of a source"},
    {"mode", text, {}, "octal permissions; default: those of the file it replaces, or 0600"},
    {"owner", text, {}, "USER or USER:GROUP; default: root"},
    kByRole,
    kByLabels,
    kByNames,
};
constexpr Field kProgramName{"name", text, {}, "name in plans, errors and flags"};
constexpr Field kProgramSummary{"summary", text, {}, "what it does, in a few words"};
constexpr Field kProgramRun{
    "run", text_or_texts, {}, "shell command, or a program and its arguments"};
constexpr Field kProgramUndo{"undo", text_or_texts, {}, "the same, to undo it after a failure"};
constexpr Field kProgramTimeout{"timeout", duration, {}, "how long it may take; default: 5m"};
constexpr Field kProgramRetry{
    "retry", boolean, {}, "repeat it until it succeeds or the timeout has passed"};
constexpr Field kProgramCommand{"command", text_or_texts, {}, "the commands that run it"};
constexpr Field kUserPhase[] = {
    kProgramName,
    kProgramSummary,
    kProgramCommand,
    {"before", text, {}, "the phase before which it runs"},
    {"after", text, {}, "the phase after which it runs"},
    kProgramRun,
    kProgramUndo,
    kProgramTimeout,
    kProgramRetry,
};
constexpr Field kUserCheck[] = {
    kProgramName,
    kProgramSummary,
    kProgramCommand,
    kProgramRun,
    {"timeout", duration, {}, "how long it may take, 50s at most; default: 30s"}};
constexpr Field kHook[] = {
    kProgramName,
    kProgramSummary,
    {"when", text, {}, "beforeJoin, beforeDrain or afterReady"},
    kProgramRun,
    kProgramUndo,
    kProgramTimeout,
    kProgramRetry,
    {"local", boolean, {}, "run it on this computer, in the file's directory, not on the machine"},
    kByRole,
    kByLabels,
    kByNames,
};
constexpr Field kAddon[] = {
    {"name", text, {}, "name of the add-on, and of its Helm release"},
    {"namespace", text, {}, "namespace for objects that name none; it is created"},
    {"manifests", text_or_texts, {}, "files, directories or https URLs"},
    {"chart", text, {}, "Helm chart, instead of manifests: a name, a path or an oci:// URL"},
    {"repository", text, {}, "URL of the chart's repository"},
    {"version", text, {}, "version of the chart"},
    {"values", mapping, {}, "values for the chart"},
    {"valuesFiles", text_or_texts, {}, "files with values for the chart"},
    {"addresses", text_or_texts, {}, "for `metallb`: ranges such as 192.168.1.240-192.168.1.250"},
    {"keepDeletedVolumes",
     text,
     {},
     "for `local-path`: how long a volume outlives its claim, such as 3d, or `none`; default: 7d "
     "for a new add-on, and no change for an installed one"},
    {"once", boolean, {}, "install it once, and then leave it to a tool such as Flux or Argo CD"},
    {"podNetwork",
     boolean,
     {},
     "it is the pod network: wait until a pod gets an address, and never remove it"},
    {"timeout", duration, {}, "how long it may take to become ready; default: 5m"},
};

constexpr Field kBundleSettings[] = {
    {"publicKey", text, {}, "file with the key that the bundle must be signed with"},
    {"systems",
     texts,
     {},
     "the machines' systems, such as ubuntu-24.04/amd64; default: that of the computer that "
     "creates "
     "the bundle"},
    {"images", texts, {}, "further images for every machine"},
    {"excludeImages", texts, {}, "leave out the images whose full names begin like this"},
    {"aptMirrors",
     text_map,
     {},
     "for each start of a package server's URL, the URL to use instead"},
};

constexpr Field kTunnelOffload{
    "tunnelChecksumOffload",
    boolean,
    {},
    "whether `vxlan` uses checksum offload on machines without a vmxnet3 card; default: true "
    "for a new tunnel, and otherwise what the cluster has"};

constexpr Field kNetworkPolicies{
    "networkPolicies",
    boolean,
    {},
    "whether `bridge` and `vxlan` enforce NetworkPolicies; default: true for a new network, and "
    "otherwise what the cluster has"};

Fields kubelet_override_fields() {
  static const Field fields[] = {
      kByRole,
      kByLabels,
      kByNames,
      {"settings", object, component_kinds().front().fields,
       "keys of the KubeletConfiguration that override the cluster's"},
  };
  return fields;
}

constexpr Field kMachinesFile[] = {
    {"ssh", object, Fields(kSsh).first(3), "ssh settings for all machines"},
    {"machines", objects, kMachine, "the machines of the cluster"},
    {"endpoint", object, kSharedEndpoint, "address of the API, if there is no load balancer"},
    {"install",
     text,
     {},
     "`packages` (default), `bundle FILE` to take everything from that bundle, or `nothing`"},
    {"bundle", object, kBundleSettings, "how the bundle is created and checked"},
    {"runtime",
     text,
     {},
     "containerd or cri-o; default: the machine's own, else that of all nodes, else containerd"},
    {"containerdVersion",
     text,
     {},
     "the oldest containerd that a machine may have, such as `2`; an older one is upgraded"},
    {"intermediateVersions",
     texts,
     {},
     "the patch releases that an upgrade through several minor versions takes on its way; "
     "default: the newest that kcluster knows"},
    {"podNetwork",
     text_or_texts,
     {},
     "`none` (default), `calico` or `flannel` with an optional `:RELEASE`, `bridge`, `vxlan`, "
     "`vxlan:PORT`, or paths or https URLs of manifests"},
    kTunnelOffload,
    kNetworkPolicies,
    {"backup", object, kBackup, "scheduled backups on the control planes"},
    {"encryptSecrets",
     boolean,
     {},
     "whether etcd stores Secrets encrypted; default: true for a new cluster, and otherwise what "
     "the cluster has"},
    {"drainForPatches",
     boolean,
     {},
     "whether a node is drained when only its kubelet's patch release changes; default: true"},
    {"renewCertificates",
     boolean,
     {},
     "whether a daily timer on each control plane renews the certificates that expire within 30 "
     "days; default: leave the timer as it is"},
    {"monitor",
     boolean,
     {},
     "whether a timer on each control plane tracks how disks and etcd grow, and defragments etcd; "
     "default: true for a new cluster and with `notify`, else as it is"},
    {"users", objects, kUser, "who may get a kubeconfig; removing a user ends their access"},
    {"notify", object, kNotify, "where messages go when a finding appears or is gone"},
    {"profile", text, {}, "`hardened` applies the same settings as `init --profile hardened`"},
    {"packages", texts, {}, "further apt packages for every machine, such as nfs-common"},
    {"sysctls", text_map, {}, "kernel settings for every machine, now and at every boot"},
    {"kernelModules", texts, {}, "modules that every machine loads, now and at every boot"},
    {"registries", objects, kRegistry, "mirrors, CAs and logins of image registries"},
    {"proxy", object, kHttpProxy, "HTTP proxy for packages, downloads and images"},
    {"files", objects, kNodeFile, "files to put on the machines"},
};

std::vector<Field> machines_file_fields() {
  std::vector<Field> fields(std::begin(kMachinesFile), std::end(kMachinesFile));
  fields.insert(
      fields.end(),
      {
          {"kubelet", objects, kubelet_override_fields(),
           "kubelet settings for some machines; a later entry overrides an earlier one"},
          {"addons", texts_or_objects, kAddon,
           "`metrics-server`, `local-path`, `metallb`, manifests and Helm charts, applied in this "
           "order"},
          {"hooks", objects, kHook, "your own steps for each machine, in this order"},
      });
  return fields;
}

}  // namespace

const Kind& machines_kind() {
  static const auto fields = machines_file_fields();
  static const Kind kind{{}, kMachinesApi, "Machines", fields};
  return kind;
}

const Kind& phase_kind() {
  static const Kind kind{{}, kMachinesApi, "Phase", kUserPhase};
  return kind;
}

const Kind& preflight_check_kind() {
  static const Kind kind{{}, kMachinesApi, "PreflightCheck", kUserCheck};
  return kind;
}

}  // namespace kcluster

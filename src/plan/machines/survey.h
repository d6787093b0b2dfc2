#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/finding.h"
#include "config/machines.h"
#include "kubernetes/services.h"
#include "plan/machines/addons.h"
#include "plan/machines/choices.h"
#include "plan/machines/marks.h"
#include "plan/machines/node_commands.h"
#include "plan/machines/volumes.h"
#include "plan/network_manifest.h"

namespace kcluster {

/// The Finding::about of one whose remedy already says how to recover.
inline constexpr const char* kAboutLoss = "loss";

/// The command that a machine has begun and not ended.
enum class Unfinished { none, init, join, upgrade_etcd, upgrade_apply, upgrade_node, drain };

inline bool is_upgrade(Unfinished command) {
  return command == Unfinished::upgrade_etcd || command == Unfinished::upgrade_apply ||
         command == Unfinished::upgrade_node;
}

/// The units of the scheduled backup; "": it has none.
struct BackupTimerState {
  std::string service, timer;
  std::map<std::string, std::string> checksums;  ///< of its key, credentials and CA, by file name
  bool operator==(const BackupTimerState&) const = default;
};

/// What a machine says of itself.
struct MachineFacts {
  std::vector<std::string> addresses;
  std::string program;  ///< where its kcluster is, or belongs
  bool same_program = false;
  std::string kubelet;  ///< the installed version; "": none
  std::vector<std::string> cri_sockets;
  bool keepalived = false;
  std::string node;              ///< its registered name; "": it is in no cluster
  std::vector<std::string> cas;  ///< pins of its cluster's CAs
  std::string server;            ///< at which it reaches its cluster
  std::string control_plane;     ///< the version of its API server; "": it has none
  Unfinished unfinished = Unfinished::none;
  BackupTimerState backup_timer = {};
  std::vector<std::string> networks = {};  ///< that it has an address in, as CIDRs
  std::string cni_file = {};               ///< the first in /etc/cni/net.d; "": none
  std::string advertise_address = {};      ///< of its API server; "": it has none
  std::vector<std::string> images = {};    ///< that its runtime has
  bool bridge_timer = false;  ///< it polls for the bridge network, as earlier releases did
  /// "NAME=ADDRESS" of those that its init started with (phases/init/together.h).
  std::vector<std::string> initial_control_planes = {};
  std::string etcd_member = {};  ///< "NAME=PEER_URL"; "": it has no etcd
  std::string restore = {};      ///< the ID of its last restore; "": it has had none
  bool restore_finished = false;
  std::string recovery = {};        ///< the text of its ClusterRecovery (plan/machines/recovery.h)
  std::string kubelet_socket = {};  ///< of a member's runtime
  std::string kubelet_config = {};  ///< the file that its kubelet reads
  std::string other_kubeconfig = {};        ///< its kubelet's, if that is not kubelet.conf
  bool has_open_runtime_upgrade = false;    ///< upgrade-runtime.sh was interrupted
  std::vector<std::string> file_sets = {};  ///< the names of those that it has (file_sets.h)
  std::string etcd_image = {};              ///< in its manifest; "": it has no etcd
  bool owes_backup = false;           ///< an earlier run did not get to the one that it planned
  std::string newer_kcluster = {};    ///< the version that it has, if that is newer than this one
  std::string packaged_program = {};  ///< another build that belongs to a package, and so stays
  bool needs_reboot = false;
  /// While it leads `certs rotate-ca --compromised`: the pins of the old and the new cluster CA.
  std::vector<std::string> changing_cas = {};
  bool init_has_graceful_shutdown = false;  ///< in the journal of its unfinished init
  std::string upgrade_target = {};          ///< of an unfinished upgrade of its control plane
  bool haproxy = false;
  std::vector<std::string> balanced_servers = {};  ///< of its API balancer; none: it has none
  NodeServices services = {};
  std::string system = {};  ///< as in kubernetes/systems.h
  bool skopeo = false;
  bool lacks_libcurl = false;            ///< it can then make no HTTP request
  std::vector<std::string> timers = {};  ///< those for certificates and volumes
  bool has_bridge_parts = false;         ///< anything of the built-in network
  bool lacks_x86_64_v2 = false;
  bool init_encrypts_secrets = false;  ///< in the journal of its unfinished init
  std::string monitor = {};            ///< the digest of its monitor's settings; "": it has none
  /// By path: what its files of apt's sources should say (kubernetes/package_sources.h).
  std::map<std::string, std::string> due_sources = {};
};

/// What writing a FileSet would do.
struct FileSetPreview {
  std::vector<std::string> paths, restarts;
  std::vector<std::string> removed = {};  ///< those of the paths that it deletes
  /// By path: what is more than a change of content, such as a new mode.
  std::map<std::string, std::string> notes = {};
  std::map<std::string, std::string> diffs = {};  ///< by path; masked
  std::vector<std::string> warnings = {};
  std::vector<std::string> settings = {};  ///< the modules and sysctls that the kernel would get
  bool due = true;                         ///< false: the machine has all of it already
};

/// A machine's images, by their stored names. It is only asked if the file has a bundle.
struct MachineImages {
  std::set<std::string> own;    ///< of its static pods, and its runtime's sandbox image
  std::set<std::string> saved;  ///< of the manifests that a rollback would write back
  /// Those of `own` that it lacks, and without which something that runs would not start again.
  std::set<std::string> lost;
  std::string sandbox;
  /// Of the bundle's. `differing` are there under their name, but with another content.
  std::set<std::string> lacking, differing;
  std::set<std::string> unpinned;  ///< of the bundle's and of `own`
};

struct SeenMachine {
  MachineSpec spec;
  std::optional<MachineFacts> facts;  ///< nullopt: unreachable
  bool backup_due = false;
  std::string unsupported_system = {};  ///< why the set-up scripts would refuse it; "": they run
  std::map<std::string, FileSetPreview> due_file_sets = {};
  std::string backup_changes = {};  ///< what a timer that is due changes, besides its schedule
  bool backup_untested = false;     ///< that timer is new, or has another destination or key
  bool retention_changes = false;
  Json upgrade = {};                  ///< of `kcluster upgrade status`
  bool settings_need_drain = false;   ///< its kubelet's new ones do not apply to running pods
  bool keeps_runtime = false;         ///< its CRI-O is of no package, so apply cannot upgrade it
  bool keeps_server = false;          ///< it reaches the API in a way of its own, which stays
  bool has_lost_server = false;       ///< a worker that missed the move of the only control plane
  bool lacks_bundled_images = false;  ///< or has not pinned them
  /// What it gets if it has no runtime and the file names none; elect_leader() sets it.
  std::string default_runtime = "containerd";
  std::vector<std::string> due_packages = {};  ///< those of the key `packages` that it lacks
  MachineImages images = {};

  bool is_member() const {
    return facts && !facts->node.empty() && facts->unfinished != Unfinished::init &&
           facts->unfinished != Unfinished::join;
  }
};

struct ListedMember {
  std::string name;
  std::vector<std::string> peer_urls;
};

struct PerformedAction {
  std::string machine, summary;
  Json output = {};         ///< what its command has printed as JSON
  bool has_changed = true;  ///< as in ActionRun
  std::chrono::milliseconds took{0};
};

/// That of the built-in network.
struct SeenFirewall {
  bool is_on = false;                    ///< by the cluster's setting
  bool is_missing = true;                ///< its DaemonSet
  bool is_outdated = false;              ///< likewise
  std::set<std::string> nodes = {};      ///< that take it to be on
  std::string policies_that_begin = {};  ///< in words, if the file switches it on
};

/// The machines of a file and their cluster. Each command fills in what its planner needs.
struct Survey {
  std::vector<SeenMachine> machines;
  std::string leader;  ///< the control plane through which the cluster is managed
  bool exists = false;
  std::string version, endpoint, virtual_ip;
  std::map<std::string, Json> nodes;
  PodNetwork network;  ///< with its ranges fitted to the cluster, if it is due
  bool network_due = false;
  /// Of `kcluster reconfigure plan`: the settings that change, and what restarts on which node.
  Json settings = Json::array();
  std::map<std::string, std::vector<std::string>> reconfigured;
  /// As in MachineFacts: those that start together, or did. The first creates the cluster.
  std::vector<std::string> initial_control_planes = {};
  /// Whether each has ever run, by name. Only read while some of those may not have joined yet.
  std::map<std::string, bool> etcd_members = {};

  /// etcd's members that have run and do not respond now. Only read when a control plane is new.
  std::set<std::string> unresponsive_members = {};
  std::string file_name = "FILE";                       ///< for remedies
  std::optional<std::vector<ListedAddon>> addons = {};  ///< nullopt: this run leaves them alone
  AddonPlan addon_plan = {};
  VolumePlan volume_plan = {};
  std::map<std::string, Json> inheritances = {};     ///< by machine (plan/machines/old_nodes.h)
  std::vector<std::string> suspended_webhooks = {};  ///< by a restore; their configurations
  unsigned vxlan_port = 0;                      ///< of its built-in network; 0: that has no tunnel
  std::set<std::string> without_tunnel = {};    ///< the nodes that lack the file's
  bool tunnel_offload_due = false;              ///< the file's setting is not the cluster's
  std::string kube_proxy_server = {};           ///< in its ConfigMap; "": the cluster has none
  std::string kube_proxy_tag = {};              ///< of its image; likewise
  bool has_deferred_addons = false;             ///< as in status/deferred_addons.h
  bool kube_proxy_is_stuck = false;             ///< its rollout waits for a node that is down
  std::vector<PerformedAction> performed = {};  ///< by this run so far
  bool has_stale_hold = false;  ///< a real restore has brought back the policy of a rehearsal
  MachineRecords records = {};
  std::set<std::string> begun_joins = {};         ///< as the cluster has them on record
  std::vector<ListedMember> listed_members = {};  ///< of etcd; only read if a node may be removed
  Json node_settings = Json::object();  ///< by node, like `settings`: those that change there
  StaleSettings stale_settings = StaleSettings::kept;
  bool stores_endpoint = false;        ///< `endpoint` is in use, and is to replace the stored one
  bool moves_to_calico = false;        ///< from the built-in network; it may have begun
  bool needs_builtin_network = false;  ///< it exists without a pod network, and the file names ours
  std::optional<Version> calico = {};  ///< the version that runs
  bool has_calico = false;
  std::vector<std::string> pods_to_restart = {};      ///< by the move, as "NAMESPACE/NAME"
  std::vector<std::string> webhooks_in_the_way = {};  ///< of the move; their configurations
  bool has_own_backups = false;                       ///< as in phases/backup/own_backups.h
  std::string encryption_change = {};                 ///< "enable" or "disable"; "": none is due
  SeenFirewall firewall = {};
  /// Of all pods but the static ones; nullopt: not known. Only read if the file is offline.
  std::optional<std::set<std::string>> pod_images = {};

  std::vector<std::string> access_changes = {};  ///< for `users`, in a plan's words

  /// It must be in the file.
  const SeenMachine& machine(const std::string& name) const;
  SeenMachine& machine(const std::string& name);
  std::vector<std::string> control_planes() const;  ///< the leader first
  std::vector<std::string> workers() const;         ///< those that were reached
};

/// What it does to the machine's `files`, for a plan.
std::string files_summary(const FileSetPreview& preview);

}  // namespace kcluster

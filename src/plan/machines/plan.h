#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "config/machines.h"
#include "plan/machines/addons.h"
#include "plan/network_manifest.h"

namespace kcluster {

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
  /// "init", "join", "upgrade etcd", "upgrade apply", "upgrade node", "drain" or ""
  std::string unfinished;
  std::string backup_units;  ///< the backup's service and timer, and its files' checksums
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
  std::vector<std::string> file_sets = {};  ///< the names of those that it has (file_sets.h)
  std::string etcd_image = {};              ///< in its manifest; "": it has no etcd
  bool owes_backup = false;  ///< an earlier run did not get to the one that it planned
};

/// What writing a FileSet would do.
struct FileSetPreview {
  std::vector<std::string> paths, restarts;
  std::vector<std::string> removed = {};  ///< those of the paths that it deletes
  /// By path: what is more than a change of content, such as a new mode.
  std::map<std::string, std::string> notes = {};
  std::map<std::string, std::string> diffs = {};  ///< by path; masked
  std::vector<std::string> warnings = {};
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

  bool is_member() const {
    return facts && !facts->node.empty() && facts->unfinished != "init" &&
           facts->unfinished != "join";
  }
};

/// The machines of a file and their cluster.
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
  std::map<std::string, std::string> reconfigured;
  /// As in MachineFacts: those that start together, or did. The first creates the cluster.
  std::vector<std::string> initial_control_planes = {};
  /// Whether each has ever run, by name. Only read while some of those may not have joined yet.
  std::map<std::string, bool> etcd_members = {};

  /// etcd's members that have run and do not respond now. Only read when a control plane is new.
  std::set<std::string> unresponsive_members = {};
  std::string file_name = "FILE";                       ///< for remedies
  std::optional<std::vector<ListedAddon>> addons = {};  ///< nullopt: this run leaves them alone
  AddonPlan addon_plan = {};
  std::vector<std::string> bundled_images = {};      ///< the names of those in the file's bundle
  std::map<std::string, Json> inheritances = {};     ///< by machine (plan/machines/old_nodes.h)
  std::vector<std::string> suspended_webhooks = {};  ///< by a restore; their configurations

  /// It must be in the file.
  const SeenMachine& machine(const std::string& name) const;
};

struct MachineAction {
  enum class Kind {
    send_program,
    install,
    write_files,
    load_bundle,
    pull,
    download_kubelet,
    create_cas,
    receive_cas,
    init,
    remove_member,
    replace,
    move,
    reconfigure,
    follow,
    endpoint,
    upgrade_etcd,
    upgrade,
    upgrade_node,
    upgrade_kubelet,
    join,
    pod_network,
    watch_nodes,
    mark,
    backup_timer,
    addon,
    prune_addon,
    remove,
    resume_webhooks,
    backup
  };
  Kind kind;
  std::string machine, summary, restarts;
  std::string member = {};  ///< the name of the member, node, set of files or add-on; etcd's tag
};

/// Lanes run side by side, the actions of a lane in order. Unless a stage is disruptive, its lanes
/// wait only for earlier work on their own machines and on the leader.
struct ApplyStage {
  std::vector<std::vector<MachineAction>> lanes;
  bool disruptive =
      false;               ///< any failure ends the run, and the cluster must be healthy afterwards
  bool after_all = false;  ///< it waits for all earlier stages
  bool closing = false;    ///< it also waits until the new nodes are ready
};

struct ApplyPlan {
  std::vector<ApplyStage> stages;
  std::vector<std::string> unlisted;              ///< nodes that are not in the file, and stay
  bool force = false;                             ///< drains also evict pods without a controller
  bool awaits_nodes = true;                       ///< at its end, until the new ones are ready
  std::vector<std::string> unlisted_addons = {};  ///< as in AddonPlan

  std::vector<MachineAction> actions() const;
};

struct ApplyChoices {
  std::string batch = "10%";  ///< of the workers, or a number
  bool prune = false, force = false;
  std::vector<std::string> replace = {};  ///< nodes whose machines were reinstalled or are lost
  AddonChoices addons = {};
};

/// At least 1. Throws Error (exit usage) for an invalid --batch.
std::size_t batch_size(const std::string& batch, std::size_t workers);

ApplyPlan plan_apply(const MachinesFile& file, const Survey& survey, const ApplyChoices& choices);

/// Only what the machines that are in no cluster need before they can join one.
ApplyPlan plan_preparation(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster

#pragma once
#include <memory>
#include <string>
#include <vector>

#include "base/secret.h"
#include "config/machines.h"
#include "plan/drain.h"

namespace kcluster {

struct ResetChoices;

/// A kcluster command for a machine. Only the functions below spell one out; the machine's agent
/// chooses the program.
struct NodeCommand {
  std::vector<std::string> words;
  std::shared_ptr<const Secret> input = {};
  bool prints_json = false;  ///< it gets -o json
};

struct RotationChoices {
  std::vector<std::string> parts;
  bool rollback = false, compromised = false;
  bool restart_workloads = false, ignore_workloads = false;
  std::string timeout;
};

/// What becomes of stored settings that differ from the file, while all nodes run as the file says.
enum class StaleSettings { kept, replaced };

struct ClusterRecovery;

/// Where a machine has the backup, decrypted, until its data are built; and the restore file.
inline constexpr const char* kSentBackup = "/var/lib/kcluster/etcd-restore/backup";
inline constexpr const char* kSentRestoreFile = "/var/lib/kcluster/etcd-restore/plan.json";

/// The description of the tokens that a command with -f has created for itself. It deletes them at
/// its end, also those of an earlier run that was killed.
inline constexpr const char* kFleetTokenDescription = "for a kcluster command with -f";

namespace node_command {

using Words = std::vector<std::string>;

NodeCommand dry_run(NodeCommand command);

NodeCommand status();
NodeCommand doctor();
/// `settings` are those of phases/monitor/plan/settings.h, as text.
NodeCommand install_monitor(const Secret& settings, bool sends_test_message);
NodeCommand remove_monitor();
NodeCommand uncordon_at_boot();
NodeCommand history();
NodeCommand etcd_members();
NodeCommand etcd_status();
NodeCommand upgrade_status();
NodeCommand settings_status();
NodeCommand encryption_status();
NodeCommand certificate_dates();
NodeCommand audit(bool only_failed);
NodeCommand config_diff();

/// All checks of init, as a report.
NodeCommand preflight(const MachinesFile& file, const MachineSpec& machine);
/// Those of a worker's join that need no cluster.
NodeCommand join_preflight(const MachinesFile& file, const MachineSpec& machine);
NodeCommand pull_images(const Words& images, const MachinesFile& file, const MachineSpec& machine);
NodeCommand init(const MachinesFile& file, const MachineSpec& machine, const Words& together,
                 std::optional<bool> firewall = {});
/// `phase` is "certs ca", say.
NodeCommand init_phase(const std::string& phase, const MachinesFile& file,
                       const MachineSpec& machine);
NodeCommand invite(bool control_planes);
/// `invitation` is what invite() has printed.
NodeCommand join(const MachinesFile& file, const MachineSpec& machine, const Json& invitation);
NodeCommand install_pod_network();
NodeCommand leave_pod_network();
NodeCommand install_api_balancer(const std::vector<std::string>& servers);
NodeCommand remove_etcd_member(const std::string& name);
NodeCommand remove_node(const DrainPlan& drain);
NodeCommand reset(const ResetChoices& choices);  ///< it always allows the loss of quorum
NodeCommand reset_preflight();

/// `files` is the path of the set of files that changes with the settings; "": none does.
NodeCommand plan_settings(const MachinesFile& file, const std::string& files, StaleSettings stale);
NodeCommand apply_settings(const MachinesFile& file, const std::string& files, StaleSettings stale);
NodeCommand follow_settings(const std::string& files);
/// Without a tag, it only finishes its interrupted change.
NodeCommand upgrade_etcd(const std::string& tag);
NodeCommand move_node(const std::string& address);
NodeCommand follow_cluster(const std::string& endpoint);
NodeCommand set_endpoint(const MachinesFile& file, const MachineSpec& machine);

/// `version` is that of one step on the way to the file's.
NodeCommand upgrade_cluster(const MachinesFile& file, const std::string& version);
NodeCommand upgrade_node(const MachinesFile& file, const std::string& version);
/// Either of those, but kube-proxy and CoreDNS stay as they are.
NodeCommand deferring_addons(NodeCommand upgrade);
/// `phase` is "addon coredns", say.
NodeCommand upgrade_phase(const std::string& phase, const MachinesFile& file,
                          const std::string& version);
/// Both look at all steps. The errors of the checks in `fixed` are put right by earlier actions.
NodeCommand upgrade_preflight(const MachinesFile& file, const std::string& version,
                              const Words& fixed);
NodeCommand upgrade_node_preflight(const MachinesFile& file, const Words& fixed);
/// Those checks of a node that need neither the API nor a kubelet that runs.
NodeCommand kubelet_preflight(const MachinesFile& file, const std::string& version,
                              const Words& ignored);
/// `crio` is the minor version that CRI-O gets in the same restart; "": it stays.
NodeCommand upgrade_drained_node(const MachinesFile& file, const std::string& crio);
NodeCommand restart_kubelet(const std::string& crio);
NodeCommand roll_back_upgrade();

/// `arguments` are the names and flags of `certs renew`.
NodeCommand renew_certificates(const Words& arguments);
/// Installs or removes it.
NodeCommand renewal_timer(bool wanted);
NodeCommand approve_serving();
NodeCommand approval_timer();
NodeCommand volume_timer(bool wanted);
NodeCommand recover_control_plane(const MachinesFile& file, const MachineSpec& machine);
NodeCommand recover_worker(const MachinesFile& file, const MachineSpec& machine,
                           const Json& invitation);
NodeCommand rotation_status();
/// Begins a rotation, its rollback or its next stage.
NodeCommand lead_rotation(const RotationChoices& choices);
/// `handover` is the path of the leader's file after a compromise.
NodeCommand follow_rotation(const RotationChoices& choices, const std::string& handover = {});
NodeCommand change_encryption(const std::string& change, const std::string& provider);

/// `flags` are those of `etcd backup`; `key` is its input.
NodeCommand take_backup(const std::string& path, const Words& flags, const Secret& key);
/// `arguments` are those of the timer's own command.
NodeCommand install_backup_timer(Words arguments, const std::string& schedule);
NodeCommand remove_backup_timer();
NodeCommand try_restore(const ClusterRecovery& recovery, const std::string& backup,
                        bool another_cluster);
NodeCommand stop_for_restore();
/// Of the restored data, or while it is undone, of the previous data.
NodeCommand build_data(const ClusterRecovery& recovery, bool undo);
NodeCommand start_restored(const ClusterRecovery& recovery, bool keep_tokens);
NodeCommand restore_onto_new_machine(const ClusterRecovery& recovery, const MachinesFile& file,
                                     const MachineSpec& machine);
/// Its dry run for a machine that may lack its packages, with the backup at that path.
NodeCommand try_restore_onto_new_machine(const MachinesFile& file, const MachineSpec& machine,
                                         const std::string& backup);

/// `action` is run, undo or check; `facts` are those of a PhaseFacts.
NodeCommand hook(const UserProgram& program, const std::string& action, const Json& facts);

}  // namespace node_command
}  // namespace kcluster

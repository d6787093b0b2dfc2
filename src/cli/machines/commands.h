#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/session.h"
#include "phases/overview/report/audit.h"

/// The commands that work on the machines of a file, over ssh.
namespace kcluster {

struct BackupOptions;
struct ResetChoices;
struct ClusterRestoreOptions;
struct DrainChoices;
struct ClusterVerdict;
struct UpgradeFlags;
class Executor;
class Members;

struct MachinesOptions {
  std::string file;  ///< "": the command is about this node
  bool accept_new_host_keys = false;
  int sudo_password_fd = -1;
  std::string ssh_user;                 ///< "": that of the file, or of ssh's configuration
  std::vector<std::string> skip_hooks;  ///< as in RunChoices
  bool allow_downgrade = false;
  bool yes = false;                       ///< unless the command had a --yes of its own
  std::vector<std::string> only, except;  ///< as in MachineSelection
  bool has_selection = false;             ///< the command has those flags
};

/// Adds --file, and -f where that is free. It excludes the command's flags so far, but for those
/// named and --output.
std::shared_ptr<MachinesOptions> add_machines_file(CLI::App& command,
                                                   const std::vector<std::string>& compatible = {});

/// How ssh and sudo get in. A file brings them along.
void add_login_flags(CLI::App& command, MachinesOptions& options);
/// Scripts may pass it to every command that changes machines, whether that prompts or not.
void add_yes(CLI::App& command, MachinesOptions& options);

enum class Hooks { none, run };
/// The same for a command that changes machines: its --dry-run works with --file, and it gets
/// --yes and the flags of the executor.
std::shared_ptr<MachinesOptions> add_changed_machines(CLI::App& command,
                                                      std::vector<std::string> compatible = {},
                                                      Hooks hooks = Hooks::none);

/// --only and --except. `what` they select is "machines" or "workers".
void add_selection(CLI::App& command, MachinesOptions& options, const std::string& what);

void add_apply(CLI::App& command, Session& session);
void add_exec(CLI::App& command, Session& session);
void add_reboot(CLI::App& command, Session& session);
void add_agent(CLI::App& command, Session& session);
void add_generate_machines(CLI::App& config, Session& session);
void add_print_machines(CLI::App& print, Session& session);

/// Throws Error for all that `apply` refuses before it asks a machine.
void validate_machines_file(const Globals& globals, std::string_view text, const std::string& name);
/// The same for a computer that may have none of what the file refers to: faults in that are only
/// warnings, nothing is downloaded, and no tool is run.
void validate_machines_file_offline(const Globals& globals, std::string_view text,
                                    const std::string& name);

/// If there is a `judge`, it alone decides how the command ends.
void status_of_machines(const Globals& globals, const MachinesOptions& options, bool watch,
                        void (*judge)(const ClusterVerdict&));
void audit_machines(const Globals& globals, const MachinesOptions& options, AuditShown shown,
                    const std::string& fail_on);
void config_diff_of_machines(const Globals& globals, const MachinesOptions& options);
/// Both print what the first control plane prints that can answer.
void etcd_status_from_file(const Globals& globals, const MachinesOptions& options);
/// It also checks the kubelet of every other node.
void upgrade_plan_from_file(const Globals& globals, const MachinesOptions& options,
                            const UpgradeFlags& flags);
void history_of_machines(const Globals& globals, const MachinesOptions& options);
void doctor_on_machines(const Globals& globals, const MachinesOptions& options);
void expiration_on_machines(const Globals& globals, const MachinesOptions& options,
                            std::optional<unsigned> warn_days);
void back_up_from_machines(const Globals& globals, const MachinesOptions& options,
                           BackupOptions backup);
void reset_all_machines(const Globals& globals, const MachinesOptions& options,
                        const ResetChoices& choices, bool yes);

/// --batch, --force and --timeout.
std::vector<CLI::Option*> add_drain_choices(CLI::App& command, DrainChoices& choices);

struct UpkeepScope {
  bool control_planes_only = false;  ///< the workers are not even connected to
  bool yes = false;                  ///< --yes
  bool rotates_cas = false;          ///< so the nodes may be half way through that
  bool changes_version = false;      ///< it plans which packages and images to take from a bundle
};

/// Runs the work with the file's machines locked, if they are one cluster, and prints its results.
void run_upkeep(const Globals& globals, const MachinesOptions& options, const UpkeepScope& scope,
                const std::function<void(Executor&, Members&)>& work);

/// For a command that covers the cluster from any control plane: runs it on one, and prints what it
/// printed. --dry-run is passed on.
void run_on_control_plane(const Globals& globals, const MachinesOptions& options,
                          std::vector<std::string> words);

void defragment_from_file(const Globals& globals, const MachinesOptions& options);

/// `key_file` is that of `restore`'s backup; if it is empty, it becomes the file's.
void restore_from_file(const Globals& globals, const MachinesOptions& options,
                       ClusterRestoreOptions restore, std::string& key_file, bool yes);

}  // namespace kcluster

#pragma once
#include <functional>
#include <memory>
#include <span>
#include <stop_token>
#include <string>
#include <vector>

#include "kubernetes/state_files.h"
#include "ports/ports.h"
#include "workflow/steps.h"

namespace kcluster {

struct DryRunChanges;

/// A journal that a feature keeps in a format of its own.
struct JournalKind {
  std::string_view name;  ///< in state_files(), which says what it blocks
  /// Throws Error (exit usage) that says how to finish it, if it is unfinished.
  void (*require_finished)(const Files&) = nullptr;
  /// The ID of the last transaction, if it saved credentials for its rollback; else "".
  std::string (*last_id)(const Files&) = nullptr;
};

/// What the runner needs to know of all features together (phases/catalog).
struct Catalog {
  std::span<const JournalKind> journals = {};
  /// Throws Error for a user's phase that has no place in its command.
  void (*check_user_phases)(const Files&) = [](const Files&) {};
};

/// What a command runs on: this machine, or one in memory.
struct Platform {
  Ports ports;
  Catalog catalog = {};
  std::function<std::stop_token()> stop_token = [] { return std::stop_token(); };
  /// Called before a rollback, so that the Ctrl-C that caused it does not stop it too.
  std::function<void()> clear_interrupt = [] {};
  /// Gives the command a log file.
  std::function<void()> keep_log = [] {};
  /// Stops whatever is waiting, as Ctrl-C does.
  std::function<void()> interrupt = [] {};
};

struct Invocation {
  std::string command;  ///< "kcluster certs renew"
  long pid = 0;
  bool dry_run = false;
  /// Whether its API writes count as changes. Commands that only check may create a test object.
  bool changes_cluster = true;
  bool keeps_history = true;  ///< false with --rootfs, which is not this node
  bool drives_fleet = false;  ///< it has -f, so the fleet's lock on this node is its own
};

struct RunOptions {
  bool show_skipped = true;
  /// How long to wait for an API server to grant the cluster lock. A repair waits less, because the
  /// API may be what is broken.
  Millis api_timeout{30000};
  /// False releases the cluster lock without waiting for this control plane to become healthy.
  std::function<bool()> can_become_healthy = [] { return true; };
};

/// The hooks of a command that keeps its own journal.
struct Transaction {
  /// Called before each phase that changes something.
  std::function<void(const std::string& phase)> record = [](const std::string&) {};
  /// Called after the last phase. Its failure is not rolled back.
  std::function<void()> commit = [] {};
  /// Called after a failure, which is then rethrown. Returns whether the changes were undone.
  std::function<bool()> roll_back = [] { return false; };
  RunOptions options = {};
};

/// Runs one command. It owns the node lock, the cluster lock, the dry run, the node's history and
/// the handling of failures, so that a command only has to bring its table of phases.
class Runner {
 public:
  Runner(Platform platform, Invocation invocation);
  /// Records the outcome in the history, and releases the locks.
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  /// For phases. In a dry run they are in memory.
  Ports& ports();
  /// For planning: what is really there. In a dry run nothing can be changed through them.
  Ports& observed();
  std::stop_token stop() const;
  const std::string& command() const;

  /// Runs a table that is repeated, not rolled back, after a failure.
  template <class Plan>
  void run(std::span<const Phase<Plan>> table, const Plan& plan, const Selection& selection = {},
           const RunOptions& options = {}) {
    run(due_steps(table, plan, ports(), selection), options);
  }
  void run(std::span<const Step> steps, const RunOptions& options = {});
  void run_transaction(std::span<const Step> steps, const Transaction& transaction);

  /// Takes the node lock; call it before reading what a plan depends on. The first change takes it
  /// in any case. Throws Error that names the holder (node_lock_policy.h). A dry run takes none.
  void lock_node();
  /// Takes the node lock, and throws Error (exit usage) if an unfinished journal blocks this.
  void begin_transaction(Operation operation);
  /// Throws that Error without taking the lock; without an operation, for any unfinished journal.
  void require_finished(std::optional<Operation> operation = {});
  /// As in Catalog.
  void check_user_phases();
  /// For work that stops etcd or the API server. A phase that holds the lock already keeps it.
  void with_cluster_lock(const std::function<void()>& work);
  /// Starts the log and the history entry. Phases, files and API writes do this by themselves.
  void record_change();
  /// For a timer that runs every minute, whose logs would push out those of people.
  void keep_no_log();
  /// The same as record_change(), for a phase that no journal records.
  void record_phase(const std::string& name);

  /// The same, with a line for the history that says what has changed.
  void note_change(const std::string& text);
  /// The command succeeds only on a node that works, so it may begin the record of healthy files.
  void vouch_for_node();
  /// What the command writes stays out of that record, as an edit by hand does.
  void leave_healthy_record();

  /// Call it before replacing credentials or addresses that an earlier rollback would bring back.
  void invalidate_rollbacks();
  /// The command that made the rollback of that transaction unsafe; "" if it is safe.
  std::string rollback_blocker(const std::string& id);

  bool dry_run() const;
  /// For `dryRun: true` in a configuration file. Ports that were handed out before stay real.
  void begin_dry_run();
  /// A dry run reads from this cluster from now on, instead of from an empty one.
  void reach(const Endpoint& cluster);
  /// In a dry run, makes the node appear registered with these pod ranges.
  void expect(const std::string& node_name, const std::vector<std::string>& pod_ranges = {});
  /// Only valid in a dry run.
  DryRunChanges dry_run_changes() const;

 private:
  void run_phases(std::span<const Step> steps, const Transaction& transaction);

  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace kcluster

#include "workflow/runner.h"

#include <algorithm>
#include <atomic>
#include <exception>

#include "base/attempt.h"
#include "base/error.h"
#include "host/held_files.h"
#include "host/told_files.h"
#include "kubernetes/paths.h"
#include "status/leftovers.h"
#include "workflow/dry_run.h"
#include "workflow/healthy_record_keeper.h"
#include "workflow/history_recorder.h"
#include "workflow/node_lock.h"
#include "workflow/node_lock_policy.h"
#include "workflow/own_control_plane.h"
#include "workflow/read_only_ports.h"
#include "workflow/schedule.h"
#include "workflow/transact.h"

namespace kcluster {

struct Runner::State {
  State(Platform given, Invocation call)
      : platform(std::move(given)),
        invocation(std::move(call)),
        below(platform.ports),
        policy(node_lock_policy(invocation.command)),
        history(first_entry(), below.files, below.clock),
        healthy_record(below.files, below.clock),
        locked_files(healthy_record, node_folders(), [this] { before_file_change(); }),
        told_files(locked_files, [this](const Event& event) { on_event(event); }),
        real{told_files,
             below.system,
             below.clock,
             below.report,
             [this](const Endpoint& peer) {
               return before_writes(below.http(peer),
                                    [this](const Request& request) { before_api_write(request); });
             },
             below.cri,
             below.environment,
             [this](const Event& event) { on_event(event); },
             below.etcd,
             below.images} {
    // A single phase waits for nothing, so `config revert` has to be able to undo it.
    if (!invocation.keeps_history || invocation.command.ends_with(" phase")) healthy_record.leave();
  }

  std::string variable(const char* name) const {
    return below.environment ? below.environment(name).value_or("") : "";
  }

  HistoryEntry first_entry() const {
    const auto user = variable("SUDO_USER");
    return {.command = invocation.command,
            .pid = invocation.pid,
            .started = below.clock.now(),
            .by = user.empty() ? variable("USER") : user,
            .part_of = variable(kFleetRunVariable)};
  }

  void respect_fleet_run() {
    if (fleet_awaited || !policy.waits_for_fleet || invocation.drives_fleet ||
        !variable(kFleetRunVariable).empty())
      return;
    await_fleet_run(below, policy.patience);
    fleet_awaited = true;
  }

  void on_event(const Event& event) const {
    if (!dry && (event.kind == Event::Kind::began || event.kind == Event::Kind::did))
      platform.keep_log();
    tell(below.tell, event);
  }

  void before_file_change() {
    if (policy.by != NodeLockPolicy::By::first_change) return;
    lock_node();
    record_change();
  }

  void before_api_write(const Request& request) {
    healthy_record.note_api_write(request.path);
    platform.keep_log();
    if (invocation.changes_cluster) record_change();
  }

  /// A machine that only talks to the cluster, such as a laptop, gets no history.
  void record_change() {
    if (dry) return;
    if (invocation.changes_cluster) respect_fleet_run();
    platform.keep_log();
    if (invocation.keeps_history && (node_lock || is_node())) history.begin();
  }

  /// Whether the last run of this command before the present one did not succeed.
  bool resumes_earlier_run() const {
    const auto entries = attempt([&] { return read_history(below.files); });
    bool resumes = false;
    for (const auto& each : entries.value.value_or(std::vector<HistoryEntry>()))
      if (each.command == invocation.command && (each.ended || each.pid != invocation.pid))
        resumes = each.state != HistoryEntry::State::succeeded;
    return resumes;
  }

  bool is_node() const {
    return attempt([&] { return below.files.look(paths::kubelet_conf).has_value(); })
        .value.value_or(false);
  }

  void lock_node() {
    if (dry && !std::exchange(leftovers_announced, true))
      announce_leftovers(real.files, real.system, real.clock.now(), real.tell);
    if (node_lock || dry) return;
    respect_fleet_run();
    node_lock = hold_node(real, policy.patience);
    healthy_record.follow_programs();
    remove_leftovers(real.files, real.system, real.clock.now(), real.tell);
  }

  void lock_cluster(const RunOptions& options) {
    if (dry) return;
    lock_node();
    if (!cluster_lock) {  // not earlier, as the phases before may have replaced the credentials
      auto plan = plan_cluster_lock(invocation.command, below);
      plan.away = options.api_timeout;
      cluster_lock = std::make_unique<ClusterLock>(plan, below.http, below.clock, below.tell);
    }
    cluster_lock->acquire();
    is_in_locked_phase = true;
  }

  /// A rollback may find no API server, so the knowledge that no lock is needed is kept.
  void unlock_cluster(const RunOptions& options) {
    is_in_locked_phase = false;
    if (!cluster_lock || cluster_lock->alone()) return;
    if (options.can_become_healthy()) cluster_lock->release();
    cluster_lock.reset();
  }

  HistoryEntry::State outcome() const {
    using Ending = HistoryEntry::State;
    if (std::uncaught_exceptions() == exceptions_before) return Ending::succeeded;
    if (rolled_back) return Ending::rolled_back;
    return interrupted || platform.stop_token().stop_requested() ? Ending::interrupted
                                                                 : Ending::failed;
  }

  Platform platform;
  Invocation invocation;
  Ports& below;
  NodeLockPolicy policy;
  HistoryRecorder history;
  HealthyRecordKeeper healthy_record;
  HeldFiles locked_files;
  ToldFiles told_files;
  Ports real;

  std::unique_ptr<ReadOnlyPorts> read_only;
  std::unique_ptr<DryRun> dry;
  std::string reached_url;

  std::atomic<bool> fleet_awaited = false;  ///< a command that has begun goes on
  std::unique_ptr<HeldLock> node_lock;
  std::unique_ptr<ClusterLock> cluster_lock;
  int exceptions_before = std::uncaught_exceptions();
  bool is_in_locked_phase = false;
  bool rolled_back = false, interrupted = false, leftovers_announced = false;
};

Runner::Runner(Platform platform, Invocation invocation)
    : state_(std::make_unique<State>(std::move(platform), std::move(invocation))) {
  if (state_->invocation.dry_run) begin_dry_run();
}

Runner::~Runner() {
  try {
    state_->healthy_record.end(state_->outcome() == HistoryEntry::State::succeeded);
    state_->history.end(state_->outcome());
  } catch (...) {
    return;  // the entry then shows as interrupted
  }
}

Ports& Runner::ports() { return state_->dry ? state_->dry->ports() : state_->real; }
Ports& Runner::observed() { return state_->dry ? state_->read_only->ports() : state_->real; }
std::stop_token Runner::stop() const { return state_->platform.stop_token(); }
const std::string& Runner::command() const { return state_->invocation.command; }
void Runner::lock_node() { state_->lock_node(); }
void Runner::record_change() { state_->record_change(); }

void Runner::keep_no_log() {
  state_->platform.keep_log = [] {};
}

void Runner::record_phase(const std::string& name) {
  state_->history.set_phase(name);
  record_change();
}

void Runner::note_change(const std::string& text) {
  state_->history.note_change(text);
  record_change();
}

void Runner::run_phases(std::span<const Step> steps, const Transaction& transaction) {
  const auto& options = transaction.options;
  std::vector<Step> shown;
  std::ranges::copy_if(steps, std::back_inserter(shown), [&](const Step& step) {
    return step.wanted ? !(step.skip_in_dry_run && dry_run()) : options.show_skipped;
  });
  const auto before = [&](const Step& step) {
    step.needs_cluster_lock ? state_->lock_cluster(options) : state_->unlock_cluster(options);
    if (step.read_only) return;
    record_phase(step.name);
    transaction.record(step.name);
  };
  const auto cancel = [this](const std::function<void()>& join) {
    const bool by_user = stop().stop_requested();
    state_->platform.interrupt();
    join();
    if (!by_user) state_->platform.clear_interrupt();
  };
  run_steps(shown, ports().tell, stop(), {before, cancel});
  state_->unlock_cluster(options);
}

void Runner::run(std::span<const Step> steps, const RunOptions& options) {
  run_phases(steps, {.options = options});
}

void Runner::run_transaction(std::span<const Step> steps, const Transaction& transaction) {
  transact([&] { run_phases(steps, transaction); },
           [&] {
             state_->interrupted = stop().stop_requested();
             state_->platform.clear_interrupt();
             state_->rolled_back = !dry_run() && transaction.roll_back();
           });
  transaction.commit();
}

void Runner::begin_transaction(Operation operation) {
  lock_node();
  require_finished(operation);
}

void Runner::require_finished(std::optional<Operation> operation) {
  const auto& files = observed().files;
  for (const auto& journal : state_->platform.catalog.journals)
    if (!operation || blocks(journal.name, *operation)) journal.require_finished(files);
}

void Runner::check_user_phases() { state_->platform.catalog.check_user_phases(observed().files); }

void Runner::with_cluster_lock(const std::function<void()>& work) {
  const bool is_nested = state_->is_in_locked_phase;
  if (!is_nested) state_->lock_cluster({});
  record_change();
  work();
  if (!is_nested) state_->unlock_cluster({});
}

void Runner::vouch_for_node() {
  if (!dry_run()) state_->healthy_record.vouch_for_node(state_->resumes_earlier_run());
}

void Runner::leave_healthy_record() { state_->healthy_record.leave(); }

void Runner::invalidate_rollbacks() {
  if (dry_run()) return;
  std::vector<std::string> ids;
  for (const auto& journal : state_->platform.catalog.journals)
    if (journal.last_id) ids.push_back(journal.last_id(observed().files));
  std::erase_if(ids, [&](const auto& id) { return id.empty() || !rollback_blocker(id).empty(); });
  if (!ids.empty()) state_->history.invalidate(ids);
}

std::string Runner::rollback_blocker(const std::string& id) {
  for (const auto& entry : read_history(observed().files))
    if (std::ranges::count(entry.invalidates, id) > 0) return entry.command;
  return {};
}

bool Runner::dry_run() const { return state_->dry != nullptr; }

void Runner::begin_dry_run() {
  if (dry_run()) return;
  state_->read_only = std::make_unique<ReadOnlyPorts>(state_->real);
  state_->dry = std::make_unique<DryRun>(state_->real);
}

void Runner::reach(const Endpoint& cluster) {
  if (!dry_run() || state_->reached_url == cluster.url) return;
  state_->dry->reach(state_->real.http(cluster));
  state_->reached_url = cluster.url;
}

void Runner::expect(const std::string& node_name, const std::vector<std::string>& pod_ranges) {
  if (dry_run()) state_->dry->expect(node_name, pod_ranges);
}

DryRunChanges Runner::dry_run_changes() const { return state_->dry->changes(); }

}  // namespace kcluster

#include "phases/restore/members.h"

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "node/advance.h"
#include "node/reach.h"
#include "observe/etcd.h"
#include "observe/etcd_restore.h"
#include "phases/restore/notes.h"
#include "phases/restore/workflow.h"
#include "plan/restore/receipt.h"

namespace kcluster {
namespace {

constexpr auto kQuorum = std::chrono::minutes(10);  // the user goes from node to node meanwhile

/// This node's part in it: a restore that was begun here must be the same one.
BegunRestore begun_here(const RestoreSpec& spec, const BarrierOptions& options,
                        const Files& files) {
  const auto begun = read_begun_restore(files);
  if (begun && begun->spec.id == spec.id) return *begun;
  if (begun && begun->state != BegunRestore::State::finished)
    throw Error("another restore was started on this node: " + begun->spec.id,
                "complete it, or undo it: kcluster etcd restore --undo", Exit::usage);
  if (options.undo)
    throw Error("this node is not part of the restore " + spec.id,
                "use the restore file that names this node", Exit::usage);
  return {spec, options.backup.file};
}

/// A node's part, whichever barrier it stands at.
class Part {
 public:
  Part(const BarrierOptions& options, Runner& runner)
      : runner_(runner), spec_(read_restore_file(options.plan_file, runner_.ports().files)) {
    auto& ports = runner_.ports();
    runner_.lock_node();
    begun_ = begun_here(spec_, options, ports.files);
    plan_ = plan_restore(spec_, observe_restore(ports.files, ports.system, ports.etcd),
                         options.choices);
    plan_.file = begun_.file;
    plan_.limit = kQuorum;
    if (!options.undo) return;
    require_readable_old_data(plan_, ports.files);
    begun_.state = BegunRestore::State::undoing;
  }

  EtcdRestorePlan& plan() { return plan_; }
  const RestoreSpec& spec() const { return spec_; }
  void name_file(const std::string& file) { plan_.file = begun_.file = file; }

  void run(RestoreBarrier barrier) {
    auto& ports = runner_.ports();
    const auto way =
        begun_.state == BegunRestore::State::undoing ? RestoreWay::undo : RestoreWay::restore;
    write_begun_restore(begun_, ports.files);
    const auto rows = restore_barrier_table(barrier, way);
    const auto roll_back = [&] {
      return barrier == RestoreBarrier::stop && abandon_restore(plan_, ports.files, ports.system);
    };
    runner_.run_transaction(due_steps(rows, plan_, ports, {}), {.roll_back = roll_back});
  }

  void finish() {
    auto& files = runner_.ports().files;
    if (begun_.state == BegunRestore::State::undoing) {
      forget_restore(files);
    } else {
      begun_.state = BegunRestore::State::finished;
      write_begun_restore(begun_, files);
    }
  }
  /// Its words end with the receipt, alone on its line.
  void tell_receipt(RestoreStep step, const std::string& words) {
    const auto receipt = restore_receipt(spec_, plan_.name, step);
    runner_.ports().report.results.push_back({"receipt", receipt, words + receipt + "\n"});
  }

 private:
  Runner& runner_;
  RestoreSpec spec_;
  BegunRestore begun_;
  EtcdRestorePlan plan_;
};

/// Those of this node's own step are not needed, its static pods show it.
void require_stopped(const BarrierOptions& options, EtcdRestorePlan& plan) {
  auto stopped = receipt_nodes(plan.spec, options.receipts, RestoreStep::stopped);
  stopped.push_back(plan.name);
  plan.without.insert(plan.without.end(), stopped.begin(), stopped.end());
  std::vector<std::string> missing;
  for (const auto& name : member_names(plan.spec.members))
    if (std::find(plan.without.begin(), plan.without.end(), name) == plan.without.end())
      missing.push_back(name);
  if (!missing.empty())
    throw Error(
        "these nodes have not been stopped: " + join(missing, ", "),
        "run `kcluster etcd restore stop` there and pass its receipt with --receipt; an "
        "unreachable node may still be running: use --destroyed only if it is gone for good",
        Exit::usage);
}

void require_aside(const EtcdRestorePlan& plan, const Files& files) {
  const auto place = manifest_place(files, "etcd");
  if (place && place->parent_path() == plan.aside.folder) return;
  throw Error("etcd is not stopped on this node", "run this first: kcluster etcd restore stop",
              Exit::usage);
}

}  // namespace

void stop_member(const BarrierOptions& options, Runner& runner) {
  Part part(options, runner);
  part.run(RestoreBarrier::stop);
  part.tell_receipt(RestoreStep::stopped,
                    "This node's control plane is stopped. Once all are stopped, pass the receipts "
                    "of all nodes to `build`:\n");
}

void build_member(const BarrierOptions& options, Runner& runner) {
  Part part(options, runner);
  auto& ports = runner.ports();
  require_aside(part.plan(), ports.files);
  require_stopped(options, part.plan());
  const auto pace = told_advance("restore", ports.tell, runner.stop());
  std::optional<BackupFile> backup;
  std::optional<RestoreSource> source;
  if (!options.undo) {
    backup.emplace(options.backup, runner, pace);
    source.emplace(backup->source(pace));
    part.name_file(backup->name());
    part.plan().source = &*source;
  }
  part.run(RestoreBarrier::build);
  part.tell_receipt(
      RestoreStep::built,
      "The data is in place. Once it is on every node: kcluster etcd restore start\n");
}

void start_member(const BarrierOptions& options, Runner& runner) {
  Part part(options, runner);
  if (member_names(part.spec().members).size() > 1)
    tell(runner.ports().tell, {Event::Kind::notice, "etcd",
                               "a leader is elected once most members have started: run this "
                               "command on the other nodes as well"});
  part.run(RestoreBarrier::start);
  part.finish();
}

}  // namespace kcluster

#include "phases/reconfigure/workflow.h"

#include <fmt/format.h>
#include <algorithm>

#include "config/duration.h"
#include "host/memory_files.h"
#include "kube/manifest_folder.h"
#include "kube/renamed_host.h"
#include "node/cluster_objects.h"
#include "observe/membership.h"
#include "phases/backup/archive.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/drain.h"
#include "phases/reconfigure/table.h"
#include "phases/reconfigure/transaction.h"
#include "plan/preflight.h"
#include "workflow/kubelet_guard.h"

namespace kcluster {
namespace {

constexpr unsigned kGraceTogether = 20;  // seconds to finish requests in

}  // namespace

Duration change_limit(const ChangeOptions& options) {
  const auto limit = parse_duration(options.timeout);
  if (limit && *limit >= Seconds(1)) return *limit;
  throw Error("invalid duration \"" + options.timeout + "\" in --timeout", "use one such as 4m",
              Exit::usage);
}

std::optional<NodeChange> resume_change(const ChangeOptions& options, Runner& runner) {
  auto& ports = runner.observed();
  const auto limit = change_limit(options);
  runner.begin_transaction(Operation::reconfigure);
  auto journal = read_change(ports.files);
  if (!journal || journal->finished) return std::nullopt;
  if (runner.dry_run() || journal->change.command != runner.command())
    refuse_open_change(ports.files);
  tell(ports.tell, {Event::Kind::notice, journal->change.node,
                    journal->change.undoing ? "finishing the interrupted rollback"
                                            : "continuing the interrupted change"});
  journal->change.limit = limit;
  if (auto& drain = journal->change.drain) drain = requested_drain(journal->change.node, options);
  apply_change(*journal, runner);
  return journal->change.undoing ? std::nullopt : std::optional(journal->change);
}

NodeChange new_change(const ChangeOptions& options, std::size_t control_planes, Runner& runner) {
  const auto& ports = runner.observed();
  refuse_copied_manifests(ports.files);
  const auto member = observe_membership(ports.files);
  NodeChange change{runner.command(), time_stamp(ports.clock.now()), member.node.name,
                    member.control_plane.has_value(), change_limit(options)};
  change.restarts = {{},
                     kChangeFolder / "aside",
                     member.node.cri_socket,
                     ports.system.facts().program,
                     control_planes > 1 ? kGraceTogether : kNoGrace};
  return change;
}

std::size_t count_control_planes(const Client& api) {
  return static_cast<std::size_t>(
      std::ranges::count(cluster_nodes(api), NodeRole::control_plane, role_of));
}

void refuse_unsafe_restart(const ChangeJournal& journal, const Ports& ports) {
  const auto& change = journal.change;
  if (change.empty()) return;
  // a kubelet that restarts under another name would start every static pod a second time
  const auto renamed = renamed_host(ports.files, ports.system.facts().hostname);
  if (renamed && journal.phase.empty() && !change.writes(paths::kubelet_flags))
    throw Error(renamed->what(), renamed->remedy(), Exit::preflight);
  if (journal.phase.empty() && (change.kubelet || !change.restarts.pods.empty())) {
    MemoryFiles changed(&ports.files);  // the change itself may bring new credentials
    write_edits(change.files, changed);
    require_restartable_kubelet(changed, ports.system, ports.clock.now());
  }
}

void apply_change(const ChangeJournal& journal, Runner& runner) {
  refuse_unsafe_restart(journal, runner.observed());
  run_change(journal, runner);
  if (journal.change.drain) await_workloads_after_change(journal.change, runner.ports());
}

}  // namespace kcluster

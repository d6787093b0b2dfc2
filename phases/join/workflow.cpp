#include "phases/join/workflow.h"

#include <fmt/format.h>

#include "base/program.h"
#include "phases/init/together.h"
#include "workflow/journalled.h"

namespace kcluster {
namespace {

constexpr const char* kFirst = "preflight/node";  // the part that needs no cluster

using Steps = std::vector<Step>;

/// Before the cluster is looked for, and after.
enum class Stage { first, second };

Steps stage_steps(const Selection& selection, const PreparedJoin& prepared, Ports& ports,
                  Stage stage) {
  Steps out;
  for (auto& step : due_steps<JoinPlan>(join_table(), prepared.plan, ports, selection))
    if ((step.name == kFirst) == (stage == Stage::first)) out.push_back(std::move(step));
  return out;
}

Journal journal_of(const PreparedJoin& prepared) {
  Journal journal;
  journal.command = Journaled::join;
  journal.wishes = wishes_of(prepared.settled);
  return journal;
}

void tell_joined(const PreparedJoin& prepared, Report& report) {
  const auto& name = prepared.settled.node.name;
  report.results.push_back(
      {"node", name,
       called_as_kubeadm()
           ? "This node has joined the cluster: " + name + "\n"
           : fmt::format(
                 "Node {} has joined the cluster. On a control plane `kubectl get nodes` shows "
                 "it.\n",
                 name)});
}

void find_cluster(PreparedJoin& prepared, Runner& runner) {
  const Step discovery{.name = "discovery",
                       .summary = "find the cluster and verify its identity",
                       .run = [&] { complete_join(prepared, runner.observed()); },
                       .read_only = true};
  runner.run({&discovery, 1});
  runner.reach({prepared.plan.access.server, prepared.plan.access.authorities});
  runner.expect(prepared.settled.node.name);
}

}  // namespace

void run_join_phases(PreparedJoin& prepared, const std::string& phase, Runner& runner,
                     const std::function<void()>& show_result) {
  if (prepared.settled.dry_run) runner.begin_dry_run();
  runner.lock_node();
  const Selection selection{phase, prepared.settled.skip_phases};
  runner.run(stage_steps(selection, prepared, runner.ports(), Stage::first));
  if (phase == kFirst) return;
  find_cluster(prepared, runner);
  const auto rest = stage_steps(selection, prepared, runner.ports(), Stage::second);
  if (!phase.empty()) return runner.run(rest), show_result();
  tell_joined(prepared, runner.ports().report);
  run_journalled(rest, journal_of(prepared), runner, [&] {
    if (awaits_join(runner.ports().files)) remove_journal(Journaled::init, runner.ports().files);
    show_result();
  });
}

}  // namespace kcluster

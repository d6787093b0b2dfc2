#include "phases/join/workflow.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/program.h"
#include "node/user_phases/steps.h"
#include "phases/init/together.h"
#include "workflow/journalled.h"

namespace kcluster {
namespace {

constexpr const char* kFirst = "preflight/node";  // the part that needs no cluster

using Steps = std::vector<Step>;

/// Before the cluster is looked for, and after.
enum class Stage { first, second };

Steps stage_steps(const UserPhases& user, const PreparedJoin& prepared, Ports& ports, Stage stage) {
  auto steps = user.steps(join_table(), prepared.plan, ports);
  const auto first = std::ranges::find(steps, kFirst, &Step::name);
  const auto second = first == steps.end() ? steps.begin() : first + 1;
  return stage == Stage::first ? Steps(steps.begin(), second) : Steps(second, steps.end());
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
  const auto* role = prepared.plan.role == NodeRole::worker ? "worker" : "control-plane";
  const UserPhases user({"join", prepared.settled.node.name, role},
                        {phase, prepared.settled.skip_phases}, runner);
  runner.run(stage_steps(user, prepared, runner.ports(), Stage::first));
  if (phase == kFirst) return;
  find_cluster(prepared, runner);
  const auto rest = stage_steps(user, prepared, runner.ports(), Stage::second);
  if (!phase.empty()) return runner.run(rest), show_result();
  tell_joined(prepared, runner.ports().report);
  runner.vouch_for_node();
  run_journalled(rest, journal_of(prepared), runner, [&] {
    if (awaits_join(runner.ports().files)) remove_journal(Journaled::init, runner.ports().files);
    show_result();
  });
}

}  // namespace kcluster

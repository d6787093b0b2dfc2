#include "phases/reboot/update.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>

#include "base/attempt.h"
#include "machines/executor/maintenance.h"
#include "phases/reboot/fleet.h"
#include "phases/reboot/obstacles.h"
#include "phases/reboot/own_machine.h"
#include "phases/reboot/plan/update.h"
#include "phases/reboot/update_script.h"
#include "plan/machines/few_names.h"
#include "report/columns.h"

namespace kcluster {
namespace {

using State = PackageUpdate::State;
using Versions = std::map<std::string, std::vector<std::string>>;

PackageUpdates list_updates(const std::string& own_machine, Members& members) {
  PackageUpdates updates;
  std::mutex noting;
  const auto ask = [&](const Versions* only) {
    members.fleet.each([&](const MachineSpec& machine, Remote& remote) {
      const auto& name = machine.name;
      if (members.left_out.contains(name) || (only != nullptr && !only->contains(name))) return;
      auto update = list_update(only != nullptr ? only->at(name) : Versions::mapped_type(),
                                members.runner.dry_run(), remote);
      const std::lock_guard held(noting);
      updates[name] = std::move(update);
    });
    members.fleet.refuse_if_unfit();
  };
  ask(nullptr);
  const auto differing =
      versions_to_follow(update_order(members.survey, updates, own_machine), updates);
  if (!differing.empty()) ask(&differing);
  return updates;
}

Result updates_result(const PackageUpdates& updates) {
  std::map<std::pair<bool, PackageChange>, std::vector<std::string>> machines;
  for (const auto& [name, update] : updates) {
    for (const auto& each : update.changes) machines[{false, each}].push_back(name);
    for (const auto& each : update.kept) machines[{true, each}].push_back(name);
  }
  Result result{"packages", Json::array(), ""};
  Rows rows{{"PACKAGE", "FROM", "TO", "MACHINES"}};
  for (const auto& [key, names] : machines) {
    const auto& [is_kept, change] = key;
    result.value.push_back({{"name", change.name},
                            {"from", change.from},
                            {"to", change.to},
                            {"keptBack", is_kept},
                            {"machines", names}});
    rows.push_back({change.name, change.from.empty() ? "-" : change.from,
                    is_kept ? "kept back from " + change.to : change.to, few_names(names)});
  }
  if (!machines.empty()) result.words = columns(rows);
  return result;
}

/// Once a machine has given its verdict against the update, the next run must ask the archive
/// again. After any other failure, it continues with the same versions.
void forget_rejected_update(const PackageUpdates& updates, Members& members) {
  const auto is_in_state = [&](const std::string& name, State state) {
    return attempt([&] { return update_state(members.fleet.at(name)); }).value == state;
  };
  const bool is_rejected = std::ranges::any_of(members.fleet.failures(), [&](const Finding& each) {
    return updates.contains(each.name) && !members.fleet.is_unreachable(each.name) &&
           is_in_state(each.name, State::none);
  });
  if (!is_rejected) return;
  for (const auto& each : updates)
    if (is_in_state(each.first, State::prepared))
      attempt([&] { run_update_step({"finish"}, members.fleet.at(each.first)); });
}

}  // namespace

void update_machines(RebootOptions options, Executor& executor, Members& members) {
  members.read_nodes();
  options.own_machine = own_machine(members);
  const auto updates = list_updates(options.own_machine, members);
  const auto plan = [&](const Survey& survey) { return plan_update(survey, options, updates); };
  // An update that has begun may be the obstacle, and is then taken back.
  if (std::ranges::none_of(updates, [](const auto& each) { return each.second.has_begun(); }))
    refuse_lasting_outage(plan(members.survey), members);
  if (!members.runner.dry_run()) release_abandoned_lock(members);
  members.here.report.results.push_back(updates_result(updates));
  const PlansAgain closing{"not every machine is done", [&](Members& now) {
                             auto checked = options;
                             checked.if_needed = true;
                             return due_reboots(checked, members.left_out, now);
                           }};
  try {
    const auto run = executor.run({.plan = plan, .closing = closing}, members);
    if (run.outcome == RunOutcome::only_shown || !run.plan.summary.empty()) return;
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    if (!members.runner.dry_run()) forget_rejected_update(updates, members);
    throw;
  }
  report_reboots(fmt::format("updated {} and ", count_performed(members.survey, "/updated")),
                 options.own_machine, members);
}

}  // namespace kcluster

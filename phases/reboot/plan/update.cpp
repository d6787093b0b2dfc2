#include "phases/reboot/plan/update.h"

#include <algorithm>
#include <tuple>

#include "base/text.h"
#include "machines/plan/maintenance.h"

namespace kcluster {
namespace {

bool is_due(const SeenMachine& machine, const PackageUpdate& update) {
  return !update.changes.empty() || machine.facts->needs_reboot;
}

std::string summary_of(const UpdateMachine& work) {
  std::vector<std::string> parts{"drain"};
  const auto count = work.update.changes.size();
  const auto packages = std::to_string(count) + (count == 1 ? " package" : " packages");
  if (work.update.state == PackageUpdate::State::reverting)
    parts.push_back("take back " + packages);
  else if (!work.update.changes.empty())
    parts.push_back("update " + packages);
  if (work.reboots) parts.emplace_back("reboot");
  parts.emplace_back("check");
  return join(parts, ", ");
}

MachineAction action_of(const SeenMachine& machine, const UpdateMachine& work) {
  return {.machine = machine.spec.name,
          .summary = summary_of(work),
          .work = work,
          .drains = true,
          .stops_machine = true};
}

void add_preparation(const std::vector<const SeenMachine*>& due, const Survey& survey,
                     const PackageUpdates& updates, FleetPlan& plan) {
  CheckBeforeUpdate check;
  for (const auto& each : updates) check.machines.insert(each.first);
  // An update that has begun may be the very fault that this check would find.
  if (!updates.at(due.front()->spec.name).has_begun())
    plan.add(step_alone({survey.leader, "check that the cluster works before the update", check}));
  FleetStage downloads{.essential = true};
  for (const auto* machine : due)
    if (const auto& update = updates.at(machine->spec.name);
        !update.changes.empty() && !update.has_begun())
      downloads.lanes.push_back(
          {{machine->spec.name, "download its update, and save the old packages",
            DownloadUpdate{update}}});
  plan.add(downloads);
}

/// It only reboots once the command has ended.
void add_own_machine(const SeenMachine& machine, const PackageUpdate& update, FleetPlan& plan) {
  if (!update.changes.empty())
    plan.add(step_alone(action_of(machine, {.update = update, .can_reboot = false})));
  if (update.needs_reboot() || machine.facts->needs_reboot)
    plan.add(step_alone(own_reboot(machine.spec.name, "drain, reboot", {})));
}

void add_remarks(const Survey& survey, const PackageUpdates& updates, FleetPlan& plan) {
  for (const auto& machine : survey.machines) {
    const auto& name = machine.spec.name;
    if (!updates.contains(name))
      plan.remarks.emplace_back(name, "nothing: it is left out, or cannot be reached");
    else if (!is_due(machine, updates.at(name)))
      plan.remarks.emplace_back(name, "nothing: it is up to date");
  }
}

}  // namespace

std::vector<const SeenMachine*> update_order(const Survey& survey, const PackageUpdates& updates,
                                             const std::string& own_machine) {
  std::vector<const SeenMachine*> order;
  for (const auto& machine : survey.machines)
    if (updates.contains(machine.spec.name)) order.push_back(&machine);
  std::ranges::stable_sort(order, {}, [&](const SeenMachine* each) {
    const auto& name = each->spec.name;
    return std::tuple(!updates.at(name).has_begun(), name == own_machine, each->spec.control_plane,
                      name == survey.leader);
  });
  return order;
}

FleetPlan plan_update(const Survey& survey, const RebootOptions& options,
                      const PackageUpdates& updates) {
  auto plan = plan_with_drains(options.drain);
  plan.checks_updates = true;
  add_remarks(survey, updates, plan);
  auto due = update_order(survey, updates, options.own_machine);
  std::erase_if(
      due, [&](const SeenMachine* each) { return !is_due(*each, updates.at(each->spec.name)); });
  plan.summary = due.empty() ? "no machine needs an update" : "";
  if (due.empty()) return plan;
  add_preparation(due, survey, updates, plan);

  std::set<std::string> tried_systems;
  FleetStage others{.essential = true};
  const SeenMachine* own = nullptr;
  for (const auto* machine : due) {
    const auto& update = updates.at(machine->spec.name);
    if (machine->spec.name == options.own_machine) {
      own = machine;
      continue;
    }
    // The first of each system goes alone, and reboots: some faults only show after a boot.
    const bool is_first =
        !update.changes.empty() && tried_systems.insert(machine->facts->system).second;
    const bool reboots =
        is_first || update.has_begun() || update.needs_reboot() || machine->facts->needs_reboot;
    const auto action = action_of(*machine, {update, reboots});
    if (is_first || update.has_begun())
      plan.add(step_alone(action));
    else
      others.lanes.push_back({action});
  }
  plan.add_rolling(others, survey, options.drain.batch);
  if (own != nullptr) add_own_machine(*own, updates.at(own->spec.name), plan);
  plan.question = reboot_question(survey);
  return plan;
}

}  // namespace kcluster

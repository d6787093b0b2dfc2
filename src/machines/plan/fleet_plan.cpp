#include "machines/plan/fleet_plan.h"

#include <algorithm>
#include <charconv>

#include "base/error.h"
#include "base/shell.h"
#include "machines/plan/maintenance.h"

namespace kcluster {

std::vector<MachineAction> FleetPlan::actions() const {
  std::vector<MachineAction> all;
  for (const auto& stage : stages)
    for (const auto& lane : stage.lanes) all.insert(all.end(), lane.begin(), lane.end());
  return all;
}

DrainPlan FleetPlan::drain_of(const std::string& node) const {
  return {node, timeout, force ? DrainPlan::Unmanaged::evicted : DrainPlan::Unmanaged::refused,
          workload_timeout};
}

void FleetPlan::add(FleetStage stage) {
  std::erase_if(stage.lanes, [](const FleetLane& lane) { return lane.empty(); });
  if (!stage.lanes.empty() || !stage.checkpoint.empty()) stages.push_back(std::move(stage));
}

void FleetPlan::add_rolling(FleetStage stage, const Survey& survey, const std::string& batch) {
  const auto is_worker = [](const SeenMachine& each) { return !each.spec.control_plane; };
  const auto size = batch_size(
      batch, static_cast<std::size_t>(std::ranges::count_if(survey.machines, is_worker)));
  auto lanes = std::exchange(stage.lanes, {});
  std::erase_if(lanes, [](const FleetLane& lane) { return lane.empty(); });
  for (auto first = lanes.begin(); first != lanes.end();) {
    const bool workers = is_worker(survey.machine(first->front().machine));
    const auto last = std::find_if(first, lanes.end(), [&](const FleetLane& lane) {
      return is_worker(survey.machine(lane.front().machine)) != workers;
    });
    std::stable_partition(first, last, [&](const FleetLane& lane) {
      return lane.front().drains && is_in_maintenance(survey, lane.front().machine);
    });
    while (first != last) {
      auto& added = stages.emplace_back(stage);
      while (first != last && added.lanes.size() < (workers ? size : 1))
        added.lanes.push_back(std::move(*first++));
    }
  }
}

void FleetPlan::add_for_each(FleetStage stage, const Survey& survey, const LaneRule& rule) {
  for (const auto* machine : reached_machines(survey)) stage.lanes.push_back(rule(*machine));
  add(std::move(stage));
}

void FleetPlan::add_for_members(const Survey& survey, const std::string& batch,
                                const LaneRule& rule) {
  FleetStage stage{.disruptive = true};
  for (const auto* machine : reached_machines(survey))
    if (machine->is_member()) stage.lanes.push_back(rule(*machine));
  add_rolling(std::move(stage), survey, batch);
}

std::size_t batch_size(const std::string& batch, std::size_t workers) {
  std::size_t number = 0;
  const std::string_view unit =
      std::from_chars(batch.data(), batch.data() + batch.size(), number).ptr;
  if (number > 0 && unit.empty()) return number;
  if (number > 0 && number <= 100 && unit == "%")
    return std::max<std::size_t>(1, workers * number / 100);
  throw Error("invalid --batch \"" + batch + "\"",
              "use a number of workers such as 2, or a share such as 10%", Exit::usage);
}

FleetStage step_alone(MachineAction action, bool plans_again) {
  return {.lanes = {{std::move(action)}}, .essential = true, .plans_again = plans_again};
}

std::vector<const SeenMachine*> reached_machines(const Survey& survey) {
  std::vector<const SeenMachine*> reached;
  for (const auto& machine : survey.machines)
    if (machine.facts) reached.push_back(&machine);
  std::ranges::stable_partition(
      reached, [&](const SeenMachine* each) { return each->spec.name == survey.leader; });
  return reached;
}

void require_listed(const std::string& node, const MachinesFile& file) {
  if (std::ranges::count(file.machines, node, &MachineSpec::name) == 0)
    throw Error("the node " + shell_word(node) + " is next, but it is not in the file",
                "add it, or remove it from the cluster: " + file.command("apply") + " --prune");
}

}  // namespace kcluster

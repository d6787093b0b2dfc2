#include <algorithm>
#include <charconv>

#include "base/error.h"
#include "plan/machines/maintenance.h"
#include "plan/machines/plan.h"

namespace kcluster {

const SeenMachine& Survey::machine(const std::string& name) const {
  return *std::ranges::find_if(machines,
                               [&](const SeenMachine& each) { return each.spec.name == name; });
}

SeenMachine& Survey::machine(const std::string& name) {
  return *std::ranges::find_if(machines,
                               [&](const SeenMachine& each) { return each.spec.name == name; });
}

std::vector<std::string> Survey::control_planes() const {
  std::vector<std::string> names{leader};
  for (const auto& each : machines)
    if (each.spec.control_plane && each.spec.name != leader) names.push_back(each.spec.name);
  return names;
}

std::vector<std::string> Survey::workers() const {
  std::vector<std::string> names;
  for (const auto& each : machines)
    if (!each.spec.control_plane && each.facts) names.push_back(each.spec.name);
  return names;
}

bool FleetStage::upgrades_control_plane() const {
  return !lanes.empty() && std::ranges::any_of(lanes.front(), [](const MachineAction& action) {
    return action.kind == MachineAction::Kind::upgrade ||
           action.kind == MachineAction::Kind::upgrade_node;
  });
}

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

MachineAction command_action(const std::string& machine, const std::string& summary,
                             const NodeCommand& command) {
  return {.kind = MachineAction::Kind::command,
          .machine = machine,
          .summary = summary,
          .command = command};
}

}  // namespace kcluster

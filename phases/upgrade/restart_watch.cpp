#include "phases/upgrade/restart_watch.h"

#include <fmt/format.h>

#include <mutex>

#include "base/attempt.h"
#include "machines/executor/queues.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

/// Of the machines that respond.
std::map<std::string, agent::RunningContainers> containers_on(
    const std::vector<std::string>& machines, Fleet& fleet) {
  std::map<std::string, agent::RunningContainers> found;
  std::mutex lock;
  Queues queues;
  for (const auto& name : machines)
    queues.add({name}, [&] {
      const auto running = attempt([&] { return fleet.at(name).call(agent::running_containers); });
      const std::lock_guard held(lock);
      if (running) found[name] = *running;
    });
  queues.await_all();
  return found;
}

bool is_expected(const std::string& container, const std::set<std::string>& expected) {
  return container.starts_with("kube-system/") &&
         expected.contains(container.substr(container.rfind('/') + 1));
}

}  // namespace

RestartWatch::RestartWatch(const std::vector<std::string>& machines, Fleet& fleet)
    : machines_(machines), fleet_(fleet), before_(containers_on(machines, fleet)) {}

void RestartWatch::warn(const std::string& step, const std::set<std::string>& expected) const {
  const auto now = containers_on(machines_, fleet_);
  for (const auto& machine : machines_) {
    if (!before_.contains(machine) || !now.contains(machine)) {
      fleet_.warn(machine, "cannot tell whether its containers have outlasted " + step);
      continue;
    }
    std::vector<std::string> gone;
    for (const auto& [id, name] : before_.at(machine))
      if (!now.at(machine).contains(id) && !is_expected(name, expected)) gone.push_back(name);
    if (!gone.empty())
      fleet_.warn(machine, fmt::format("these containers have stopped or restarted during {}: {}",
                                       step, few_names(gone)));
  }
}

}  // namespace kcluster

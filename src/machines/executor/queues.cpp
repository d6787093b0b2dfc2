#include "machines/executor/queues.h"

namespace kcluster {

void Queues::add(const std::vector<std::string>& machines, std::function<void()> job) {
  std::vector<std::shared_future<void>> before;
  for (const auto& machine : machines)
    if (last_.contains(machine)) before.push_back(last_[machine]);
  const std::shared_future<void> added =
      std::async(std::launch::async, [before = std::move(before), job = std::move(job)] {
        for (const auto& each : before) each.get();
        job();
      });
  for (const auto& machine : machines) last_[machine] = added;
}

void Queues::await(const std::string& machine) const {
  if (last_.contains(machine)) last_.at(machine).get();
}

void Queues::await_all() const {
  for (const auto& entry : last_) entry.second.get();
}

}  // namespace kcluster

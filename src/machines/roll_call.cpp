#include "machines/roll_call.h"

namespace kcluster {

RollCall::RollCall(const std::vector<MachineSpec>& machines, Dial dial) : dial_(std::move(dial)) {
  for (const auto& machine : machines)
    (machine.control_plane ? awaited_ : silent_).insert(machine.name);
  for (const auto& machine : machines)
    calls_.emplace_back(std::async(std::launch::async, [this, &machine] { call(machine); }));
}

void RollCall::call(const MachineSpec& machine) {
  try {
    finish(machine.name, dial_(machine, [&] { return hear(machine.name); }));
  } catch (...) {
    finish(machine.name, false);
    throw;
  }
}

bool RollCall::hear(const std::string& machine) {
  const std::lock_guard held(lock_);
  if (silent_.erase(machine) > 0) (closed_ ? late_ : awaited_).insert(machine);
  return !closed_;
}

void RollCall::finish(const std::string& machine, bool go_on) {
  const std::lock_guard held(lock_);
  awaited_.erase(machine);
  silent_.erase(machine);
  stopped_ |= !go_on;
  finished_.notify_all();
}

std::set<std::string> RollCall::silent() {
  std::unique_lock held(lock_);
  finished_.wait(held, [this] { return awaited_.empty() && (silent_.empty() || !stopped_); });
  closed_ = true;
  if (!silent_.empty()) return silent_;
  held.unlock();
  return late();  // none; it throws what a dial threw
}

std::set<std::string> RollCall::late() {
  for (const auto& each : calls_) each.get();
  return late_;
}

}  // namespace kcluster

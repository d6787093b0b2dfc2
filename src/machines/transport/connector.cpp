#include "machines/transport/connector.h"

namespace kcluster {

Connector::Connector(const std::vector<MachineSpec>& machines, Dial dial) : dial_(std::move(dial)) {
  for (const auto& machine : machines)
    (machine.control_plane ? awaited_ : silent_).insert(machine.name);
  for (const auto& machine : machines)
    calls_.emplace_back(std::async(std::launch::async, [this, &machine] { call(machine); }));
}

void Connector::call(const MachineSpec& machine) {
  try {
    finish(machine.name, dial_(machine, [&] { return hear(machine.name); }));
  } catch (...) {
    finish(machine.name, false);
    throw;
  }
}

bool Connector::hear(const std::string& machine) {
  const std::lock_guard held(lock_);
  if (silent_.erase(machine) > 0) (closed_ ? late_ : awaited_).insert(machine);
  return !closed_;
}

void Connector::finish(const std::string& machine, bool go_on) {
  const std::lock_guard held(lock_);
  awaited_.erase(machine);
  silent_.erase(machine);
  stopped_ |= !go_on;
  if (closed_ || !awaited_.empty() || (stopped_ && !silent_.empty())) return;
  closed_ = true;
  closing_.set_value(silent_);
}

std::set<std::string> Connector::silent() {
  auto silent = closing_.get_future().get();
  if (silent.empty()) late();  // throws what a dial threw
  return silent;
}

std::set<std::string> Connector::late() {
  for (const auto& each : calls_) each.get();
  return late_;
}

}  // namespace kcluster

#include "machines/fleet.h"

#include <fmt/format.h>
#include <algorithm>
#include <future>

#include "base/text.h"

namespace kcluster {

void all_at_once(std::size_t count, const std::function<void(std::size_t)>& job) {
  std::vector<std::future<void>> running;
  for (std::size_t i = 0; i < count; ++i) running.push_back(std::async(std::launch::async, job, i));
  for (auto& each : running) each.get();
}

Remote& Fleet::at(const MachineSpec& machine) {
  std::unique_lock held(lock_);
  if (remotes_.contains(machine.name)) return *remotes_[machine.name];
  held.unlock();
  auto remote = std::make_unique<Remote>(
      login_.open(machine.ssh),
      [this, name = machine.name](const Json& event) { events_(name, event); });
  held.lock();
  return *remotes_.try_emplace(machine.name, std::move(remote)).first->second;
}

Remote& Fleet::at(const std::string& name) {
  return at(*std::ranges::find(file_.machines, name, &MachineSpec::name));
}

void Fleet::each(const std::function<void(const MachineSpec&, Remote&)>& job) {
  all_at_once(file_.machines.size(), [&](std::size_t i) {
    const auto& machine = file_.machines[i];
    attempt_on(machine.name, [&] { job(machine, at(machine)); });
  });
}

void Fleet::fail(const std::string& machine, const Error& error) {
  const std::lock_guard held(lock_);
  failures_[machine] = {Finding::Weight::error, machine, "",
                        join(split(error.what(), '\n'), "\n    "), error.remedy};
  if (dynamic_cast<const Unreachable*>(&error)) unreachable_.insert(machine);
}

bool Fleet::attempt_on(const std::string& machine, const std::function<void()>& job) {
  if (failure(machine)) return false;
  try {
    job();
    return true;
  } catch (const Interrupted&) {
    throw;
  } catch (const Error& error) {
    fail(machine, error);
  } catch (const std::exception& error) {
    fail(machine, Error(std::string("unexpected response: ") + error.what(),
                        "check that it runs the same version of kcluster"));
  }
  return false;
}

bool Fleet::perform(const std::string& machine, const std::string& summary,
                    const std::function<void()>& job) {
  if (failure(machine)) return false;
  events_(machine, {{"event", "began"}, {"subject", ""}, {"text", summary}});
  const bool done = attempt_on(machine, job);
  events_(machine, {{"event", done ? "ended" : "failed"}, {"subject", ""}, {"text", summary}});
  return done;
}

void Fleet::warn(const std::string& machine, const std::string& text) const {
  events_(machine, {{"event", "warning"}, {"subject", ""}, {"text", text}});
}

void Fleet::lock(const std::string& who) {
  each([&](const MachineSpec&, Remote& remote) { remote.call("lock", {{"who", who}}); });
  refuse_if_unfit();
  each([](const MachineSpec&, Remote& remote) { remote.call("attach"); });
}

std::optional<Finding> Fleet::failure(const std::string& machine) const {
  const std::lock_guard held(lock_);
  return failures_.contains(machine) ? std::optional(failures_.at(machine)) : std::nullopt;
}

std::vector<Finding> Fleet::failures() const {
  const std::lock_guard held(lock_);
  std::vector<Finding> all;
  for (const auto& entry : failures_) all.push_back(entry.second);
  return all;
}

void Fleet::refuse_if_unfit(std::vector<Finding> faults) const {
  for (const auto& machine : file_.machines)
    if (const auto found = failure(machine.name);
        found && (machine.control_plane || !unreachable_.contains(machine.name)))
      faults.push_back(*found);
  if (faults.empty()) return;
  Error error("the checks failed; nothing was changed", "", Exit::preflight);
  error.findings = std::move(faults);
  throw error;
}

void Fleet::require_no_failure() const {
  const auto all = failures();
  if (all.empty()) return;
  Error error(all.size() == 1 ? "1 machine failed" : fmt::format("{} machines failed", all.size()));
  error.findings = all;
  throw error;
}

void Fleet::retry() {
  for (const auto& entry : std::exchange(failures_, {})) remotes_.erase(entry.first);
  unreachable_.clear();
}

}  // namespace kcluster

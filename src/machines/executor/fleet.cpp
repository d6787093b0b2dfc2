#include "machines/executor/fleet.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "machines/executor/queues.h"

namespace kcluster {
namespace {

/// Another run holds the locks of all its machines, each with a note of its own time.
std::vector<Finding> one_for_each_lock_holder(
    const std::vector<Finding>& failures, const std::map<std::string, FleetLockHolder>& holders) {
  std::vector<Finding> merged;
  for (auto finding : failures) {
    const auto own = holders.find(finding.name);
    std::vector<std::string> machines;
    for (const auto& other : failures)
      if (own != holders.end() && holders.contains(other.name) &&
          holders.at(other.name).who == own->second.who)
        machines.push_back(other.name);
    if (machines.size() > 1) {
      if (machines.front() != finding.name) continue;
      finding.name = join(machines, ", ");
      finding.what = fleet_lock_note(own->second, "these machines");
    }
    merged.push_back(std::move(finding));
  }
  return merged;
}

}  // namespace

void Fleet::leave_out(const std::string& worker) {
  left_out_.insert(worker);
  unreachable_.insert(worker);
  failures_[worker] = {Finding::Weight::warning, worker, "", "left out", ""};
}

void Fleet::connect() {
  connector_.emplace(file_.machines, [this](const MachineSpec& machine, const auto& responds) {
    if (is_left_out(machine.name)) return true;
    const auto in_time = [&] {
      if (!responds())
        throw Unreachable("it responded too late for this run", "run the same command again");
    };
    record_failure(machine.name, [&] { open(machine, in_time); });
    return !is_unfit(machine);
  });
  for (const auto& name : connector_->silent()) {
    const Finding silence{Finding::Weight::error, name, "", "it has not responded yet",
                          "run the same command again"};
    const std::lock_guard held(lock_);
    if (failures_.try_emplace(name, silence).second) unreachable_.insert(name);
  }
}

bool Fleet::admit_latecomers() {
  const auto late = connector_ ? connector_->late() : std::set<std::string>();
  const auto unfit = [this](const MachineSpec& machine) { return is_unfit(machine); };
  if (late.empty() || std::ranges::any_of(file_.machines, unfit)) return false;
  for (const auto& name : late) {
    failures_.erase(name);
    unreachable_.erase(name);
  }
  latecomers_ = true;
  lock(who_);
  return true;
}

Remote& Fleet::open(const MachineSpec& machine, const std::function<void()>& responds) {
  std::unique_lock held(lock_);
  if (remotes_.contains(machine.name)) return *remotes_[machine.name];
  held.unlock();
  auto remote = std::make_unique<Remote>(
      open_agent_(machine.ssh, responds),
      [this, name = machine.name](const Json& event) { publish(name, event); });
  held.lock();
  return *remotes_.try_emplace(machine.name, std::move(remote)).first->second;
}

Remote& Fleet::at(const MachineSpec& machine) {
  return open(machine, [] {});
}

Remote& Fleet::at(const std::string& name) {
  return at(*std::ranges::find(file_.machines, name, &MachineSpec::name));
}

void Fleet::each(const std::function<void(const MachineSpec&, Remote&)>& job) {
  Queues queues;
  for (const auto& machine : file_.machines)
    queues.add({machine.name},
               [&] { attempt_on(machine.name, [&] { job(machine, at(machine)); }); });
  queues.await_all();
}

void Fleet::fail(const std::string& machine, const Error& error) {
  const std::lock_guard held(lock_);
  auto lines = split(error.what(), '\n');
  for (const auto& finding : error.findings) lines.push_back(finding.name + ": " + finding.what);
  failures_[machine] = {Finding::Weight::error, machine, "", join(lines, "\n    "), error.remedy};
  if (dynamic_cast<const Unreachable*>(&error))
    unreachable_.insert(machine);
  else
    unreachable_.erase(machine);
}

bool Fleet::attempt_on(const std::string& machine, const std::function<void()>& job) {
  return !failure(machine) && record_failure(machine, job);
}

bool Fleet::record_failure(const std::string& machine, const std::function<void()>& job) {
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

/// A step repeats the warnings that its plan has shown.
void Fleet::publish(const std::string& machine, const Json& event) const {
  if (string_in(event, "/event") == "warning") {
    const auto subject = string_in(event, "/subject");
    const auto text = subject + (subject.empty() ? "" : ": ") + string_in(event, "/text");
    const std::lock_guard held(lock_);
    if (!warnings_[text].insert(machine).second) return;
  }
  events_(machine, event);
}

std::map<std::string, std::set<std::string>> Fleet::warnings() const {
  const std::lock_guard held(lock_);
  return warnings_;
}

void Fleet::warn(const std::string& machine, const std::string& text,
                 const std::string& subject) const {
  publish(machine, {{"event", "warning"}, {"subject", subject}, {"text", text}});
}

void Fleet::notify(const std::string& machine, const std::string& text) const {
  events_(machine, {{"event", "notice"}, {"subject", ""}, {"text", text}});
}

void Fleet::lock(const std::string& who) {
  who_ = who;
  std::map<std::string, FleetLockHolder> holders;
  each([&](const MachineSpec& machine, Remote& remote) {
    try {
      remote.lock(who);
    } catch (const Locked& locked) {
      const std::lock_guard held(lock_);
      holders[machine.name] = locked.holder;
      throw;
    }
  });
  try {
    refuse_if_unfit();
  } catch (Error& error) {
    error.findings = one_for_each_lock_holder(error.findings, holders);
    throw;
  }
  each([](const MachineSpec&, Remote& remote) { remote.attach(); });
}

std::optional<Finding> Fleet::failure(const std::string& machine) const {
  const std::lock_guard held(lock_);
  return failures_.contains(machine) ? std::optional(failures_.at(machine)) : std::nullopt;
}

std::vector<Finding> Fleet::failures() const {
  const std::lock_guard held(lock_);
  std::vector<Finding> all;
  for (const auto& [name, failure] : failures_)
    if (!is_left_out(name)) all.push_back(failure);
  return all;
}

bool Fleet::is_unreachable(const std::string& machine) const {
  const std::lock_guard held(lock_);
  return unreachable_.contains(machine);
}

bool Fleet::lacks_control_plane() const {
  return std::ranges::any_of(file_.machines, [this](const MachineSpec& each) {
    return each.control_plane && is_unreachable(each.name);
  });
}

bool Fleet::is_unfit(const MachineSpec& machine) const {
  const std::lock_guard held(lock_);
  return failures_.contains(machine.name) &&
         (machine.control_plane || !unreachable_.contains(machine.name));
}

void Fleet::refuse_if_unfit(std::vector<Finding> faults) const {
  for (const auto& machine : file_.machines)
    if (is_unfit(machine)) faults.push_back(*failure(machine.name));
  if (faults.empty()) return;
  Error error("the checks failed; nothing was changed", "", Exit::preflight);
  if (latecomers_)
    error = Error("the checks failed for workers that responded late; the other machines are done");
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

Remote& Fleet::reconnect(const std::string& name) {
  std::unique_lock held(lock_);
  auto old = remotes_.extract(name);
  held.unlock();
  old = {};
  auto& remote = at(name);
  remote.lock(who_);
  return remote;
}

void Fleet::forget_failure(const std::string& machine) { failures_.erase(machine); }

void Fleet::retry() {
  for (const auto& entry : std::exchange(failures_, {})) remotes_.erase(entry.first);
  unreachable_.clear();
  for (const auto& name : std::exchange(left_out_, {})) leave_out(name);
}

}  // namespace kcluster

#include "machines/executor/maintenance.h"

#include <fmt/format.h>

#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "kube/readiness.h"
#include "kubernetes/maintenance.h"
#include "phases/drain.h"
#include "plan/drain.h"
#include "workflow/cluster_lock.h"

namespace kcluster {
namespace {

constexpr const char* kLockHolder = "kcluster -f";

DrainPlan drain_of(const std::string& name, const FleetPlan& plan) {
  return {name, plan.timeout,
          plan.force ? DrainPlan::Unmanaged::evicted : DrainPlan::Unmanaged::refused};
}

}  // namespace

bool Maintenance::is_control_plane(const std::string& name) const {
  return members_.survey.machine(name).spec.control_plane;
}

void Maintenance::check(const MachineAction& action) {
  refuse_unmanaged(drain_of(action.machine, plan_), members_.api());
  if (action.drains && is_control_plane(action.machine))
    members_.fleet.at(action.machine).hand_over(true);
}

void Maintenance::note_hooks_due(const std::string& name, bool due) {
  members_.api(name).change("/api/v1/nodes/" + name, [due](Json& node) {
    if (due)
      node["metadata"]["annotations"][kHooksDue] = "true";
    else if (value_in(node, "/metadata/annotations").contains(kHooksDue))
      node["metadata"]["annotations"].erase(kHooksDue);
  });
}

void Maintenance::await_node(
    const std::string& name,
    const std::function<std::optional<std::string>(const Json& node)>& missing) {
  const auto why_not = [&] {
    const auto node =
        Client(members_.control_plane(name).api()).get("/api/v1/nodes/" + name).value_or(Json());
    auto why = missing ? missing(node) : std::nullopt;
    if (!why) why = unready(node);
    if (!why && is_control_plane(name))
      why = unhealthy_component(members_.file, {name}, members_.fleet.at(name));
    return why;
  };
  members_.here.clock.await(name + " to be ready", timeout(), [&] {
    const auto seen = attempt(why_not);
    return seen ? *seen : seen.why;
  });
}

void Maintenance::end(const std::string& name, bool hooks_follow) {
  auto api = members_.api(name);
  uncordon_after_maintenance(name, api);
  if (!hooks_follow) note_hooks_due(name, false);
}

void Maintenance::service(const MachineAction& action, bool hooks_follow,
                          const std::function<void()>& work) {
  const auto& name = action.machine;
  auto& other = members_.control_plane(name);
  std::optional<ClusterLock> lock;
  if (action.stops_machine && is_control_plane(name)) {
    if (members_.survey.control_planes().size() > 1) {
      lock.emplace(
          ClusterLockPlan{name, kLockHolder, {Endpoint()}},
          [api = other.api()](const Endpoint&) { return api; }, members_.here.clock,
          members_.here.tell);
      lock->acquire();
    }
    members_.fleet.at(name).hand_over();  // a refusal comes before any pod is evicted
  }
  try {
    if (hooks_follow) note_hooks_due(name, true);
    auto api = members_.api(name);
    drain_for_maintenance(drain_of(name, plan_), api, members_.here.clock, [&](const Event& event) {
      if (event.kind == Event::Kind::warning)
        members_.fleet.warn(name, event.subject + ": " + event.text);
    });
    work();
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    if (const auto ended = attempt([&] { return end(name, hooks_follow), true; }); !ended)
      members_.fleet.warn(name, "it stays cordoned until this command runs again: " + ended.why);
    throw;
  }
  end(name, hooks_follow);
}

void release_abandoned_lock(Members& members) {
  const auto api = members.control_plane().api();
  for (const auto& name : members.survey.control_planes())
    LockLease({name, kLockHolder}, {}, members.here.clock).release(*api);
}

std::optional<std::string> unhealthy_component(const MachinesFile& file,
                                               const std::vector<std::string>& machines,
                                               Remote& control_plane) {
  const auto status = control_plane.query(node_command::status());
  if (list_in(status, "/components").empty() || string_in(status, "/cluster/endpoint").empty())
    return "no API server responds";
  std::set<std::string> watched(machines.begin(), machines.end());
  for (const auto& machine : file.machines)
    if (machine.control_plane) watched.insert(machine.name);
  for (const auto& component : status["components"])
    if (watched.contains(string_in(component, "/node")) && component.at("well") != true)
      return fmt::format("{} on {}: {}", string_in(component, "/name"),
                         string_in(component, "/node"), string_in(component, "/why"));
  return std::nullopt;
}

}  // namespace kcluster

#include "machines/maintenance.h"

#include <utility>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "config/duration.h"
#include "config/types.h"
#include "http/http.h"
#include "kube/readiness.h"
#include "machines/apply.h"
#include "phases/drain.h"
#include "plan/drain.h"
#include "plan/machines/plan.h"
#include "workflow/cluster_lock.h"

namespace kcluster {
namespace {

/// On a Node that was open before, so that the next run knows whose cordon it is.
constexpr const char* kOwnCordon = "kcluster/cordoned-for-maintenance";

bool has_own_cordon(const Json& node) {
  return value_in(node, "/metadata/annotations").contains(kOwnCordon);
}

}  // namespace

void adopt_cordon(const std::string& name, Client& api) {
  api.change("/api/v1/nodes/" + name,
             [](Json& node) { node["metadata"]["annotations"][kOwnCordon] = "true"; });
}

Maintenance::Maintenance(const DrainChoices& choices, Members& members)
    : members_(members),
      force_(choices.force),
      batch_(batch_size(choices.batch, members.workers().size())),
      timeout_(std::chrono::duration_cast<Millis>(positive_timeout(choices.timeout, "10m"))) {
  members.fleet.require_no_failure();
  members.api().for_each("/api/v1/nodes", [&](const Json& node) {
    if (has_own_cordon(node)) unfinished_.insert(string_in(node, "/metadata/name"));
  });
}

bool Maintenance::is_unfinished(const std::string& name) const {
  return unfinished_.contains(name);
}

bool Maintenance::is_control_plane(const std::string& name) const {
  return members_.survey.machine(name).spec.control_plane;
}

void Maintenance::hand_over(const std::string& name) {
  if (is_control_plane(name)) members_.fleet.at(name).call("hand-over");
}

void Maintenance::drain_node(const std::string& name) {
  auto api = members_.api(name);
  const DrainPlan plan{name, timeout_,
                       force_ ? DrainPlan::Unmanaged::evicted : DrainPlan::Unmanaged::refused};
  refuse_unmanaged(plan, api);
  api.change("/api/v1/nodes/" + name, [](Json& node) {
    if (value_in(node, "/spec/unschedulable") == true) return;
    node["spec"]["unschedulable"] = true;
    node["metadata"]["annotations"][kOwnCordon] = "true";
  });
  drain(plan, api, members_.here.clock, [&](const Event& event) {
    if (event.kind == Event::Kind::warning)
      members_.fleet.warn(name, event.subject + ": " + event.text);
  });
}

void Maintenance::release(const std::string& name) {
  members_.api(name).change("/api/v1/nodes/" + name, [](Json& node) {
    if (!has_own_cordon(node)) return;
    node["metadata"]["annotations"].erase(kOwnCordon);
    node["spec"].erase("unschedulable");
  });
}

void Maintenance::await_node(
    const std::string& name,
    const std::function<std::optional<std::string>(const Json& node)>& missing) {
  const auto why_not = [&] {
    const auto node =
        Client(members_.control_plane(name).api()).get("/api/v1/nodes/" + name).value_or(Json());
    auto why = missing(node);
    if (!why) why = unready(node);
    if (!why && is_control_plane(name))
      why = unhealthy_component(members_.file, name, members_.fleet.at(name));
    return why;
  };
  members_.here.clock.await(name + " to be ready", timeout_, [&] {
    const auto seen = attempt(why_not);
    return seen ? *seen : seen.why;
  });
}

void Maintenance::service(const std::string& name, const Work& work) {
  std::optional<ClusterLock> lock;
  if (is_control_plane(name) && members_.control_planes().size() > 1) {
    lock.emplace(
        ClusterLockPlan{name, "kcluster -f", {Endpoint()}},
        [other = members_.control_plane(name).api()](const Endpoint&) { return other; },
        members_.here.clock, members_.here.tell);
    lock->acquire();
  }
  hand_over(name);  // a refusal comes before any pod is evicted
  try {
    drain_node(name);
    work(name);
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    if (const auto released = attempt([&] { return release(name), true; }); !released)
      members_.fleet.warn(name, "it stays cordoned until this command runs again: " + released.why);
    throw;
  }
  release(name);
}

void Maintenance::roll(const Members::Names& names, const std::string& summary, const Work& work,
                       const Work& done) {
  Members::Names batch;
  const auto run_batch = [&] {
    members_.perform_each(std::exchange(batch, {}), summary, [&](const std::string& name) {
      service(name, work);
      if (done) done(name);
    });
  };
  for (const auto& name : names) {
    if (is_control_plane(name)) run_batch();
    batch.push_back(name);
    if (is_control_plane(name) || batch.size() == batch_) run_batch();
  }
  run_batch();
}

}  // namespace kcluster

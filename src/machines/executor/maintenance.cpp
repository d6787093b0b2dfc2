#include "machines/executor/maintenance.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "host/await.h"
#include "kube/rollout.h"
#include "kube/settled.h"
#include "kubernetes/maintenance.h"
#include "kubernetes/readiness.h"
#include "kubernetes/systems.h"
#include "machines/executor/checks.h"
#include "machines/executor/queues.h"
#include "machines/plan/maintenance.h"
#include "node/drain.h"
#include "plan/drain.h"
#include "plan/machines/differences.h"
#include "plan/machines/needed_images.h"
#include "workflow/cluster_lock.h"
#include "workloads/endpoints.h"
#include "workloads/kube_proxy.h"
#include "workloads/redundancy.h"
#include "workloads/survey.h"

namespace kcluster {
namespace {

constexpr const char* kLockHolder = "kcluster -f";
constexpr Millis kRolloutPerNode = Seconds(15);
/// client-go waits up to 60 s before it connects again, and then backs off before it lists.
constexpr Millis kWatchersLimit = Seconds(120);
constexpr const char* kDrainAnyway = "; to drain nodes anyway: --workload-timeout=0";
constexpr Seconds kUntilRegistered{30};        // a kubelet that starts creates its Node again
constexpr Millis kBetweenCounts = Seconds(1);  // the metrics have megabytes

std::optional<std::string> unready_dns(const Client& api) {
  const Json metadata{{"namespace", kCoreDns.space}, {"name", kCoreDns.name}};
  return unfinished_rollout(
      {{"apiVersion", "apps/v1"}, {"kind", kCoreDns.kind}, {"metadata", metadata}}, api);
}

std::vector<PlannedDrain> planned_drains(const std::vector<FleetStage>& stages,
                                         const Survey& survey) {
  std::vector<PlannedDrain> drains;
  std::set<std::string> removed, planned;
  for (const auto& stage : stages) {
    std::set<std::string> batch;
    const auto first = drains.size();
    for (const auto& lane : stage.lanes)
      for (auto action = lane.begin(); action != lane.end(); ++action) {
        if (!evicts_pods(*action, survey)) continue;
        // A plan may drain a node several times, with the same impact.
        if (!planned.insert(action->machine).second) continue;
        (action->drains ? batch : removed).insert(action->machine);
        drains.push_back({action->machine,
                          {},
                          !action->drains,
                          action != lane.begin() && action[-1].work.as<RunHook>() != nullptr});
      }
    for (auto i = first; i < drains.size(); ++i) drains[i].beside = batch.empty() ? removed : batch;
  }
  return drains;
}

/// A node that takes no part in the run gets nothing from the bundle.
ImageSupply::Images unsupplied_images(const Json& node, ImageSupply::Images images,
                                      Members& members) {
  const auto name = string_in(node, "/metadata/name");
  const auto& machines = members.survey.machines;
  const auto machine = std::ranges::find(machines, name, [](auto& each) { return each.spec.name; });
  if (machine == machines.end() || !machine->facts || members.left_out.contains(name)) {
    std::erase_if(images, [&](const std::string& image) {
      return members.file.bundle_settings.excludes(image) || !is_known_to_lack(node, image);
    });
    return images;
  }
  images.insert(machine->images.lost.begin(), machine->images.lost.end());
  std::erase_if(images, [&](const std::string& image) {
    return is_supplied(image, architecture_of(machine->facts->system), members.file);
  });
  if (images.empty()) return images;
  const auto lacking =
      members.fleet.at(name).call(agent::missing_images, {{images.begin(), images.end()}});
  std::erase_if(images, [&](const auto& image) { return std::ranges::count(lacking, image) == 0; });
  return images;
}

/// The components that respond to a probe from their own machine. None if its Node is not Ready.
std::set<std::string> healthy_on(const std::string& node, const Json& status, Members& members) {
  const bool is_ready = std::ranges::any_of(list_in(status, "/nodes"), [&](const Json& each) {
    return string_in(each, "/name") == node && value_in(each, "/ready") == true;
  });
  if (!is_ready || !members.survey.machine(node).facts || members.fleet.failure(node)) return {};
  const auto own = attempt([&] { return members.fleet.at(node).query(node_command::status()); });
  if (!own) return {};
  std::set<std::string> healthy;
  for (const auto& each : list_in(*own, "/components"))
    if (string_in(each, "/node") == node && string_in(each, "/evidence") == "answer" &&
        value_in(each, "/healthy") == true)
      healthy.insert(string_in(each, "/name"));
  return healthy;
}

}  // namespace

Maintenance::Maintenance(const FleetPlan& plan, Members& members) : plan_(plan), members_(members) {
  for (const auto& entry : members.survey.nodes) guard_.expect(noted_counts(entry.second));
}

Tell Maintenance::warnings_of(const std::string& name) const {
  return [this, name](const Event& event) {
    if (event.kind == Event::Kind::warning)
      members_.fleet.warn(name,
                          event.subject == name ? event.text : event.subject + ": " + event.text);
  };
}

bool Maintenance::is_control_plane(const std::string& name) const {
  return members_.survey.machine(name).spec.control_plane;
}

void Maintenance::check(const MachineAction& action) {
  refuse_unmanaged(plan_.drain_of(action.machine), members_.api());
  if (action.drains && is_control_plane(action.machine))
    members_.fleet.at(action.machine).check_quorum();
}

void Maintenance::note_hooks_due(const std::string& name, bool due) {
  auto api = members_.api(name);
  repeat_until_unchanged("the note of its hooks on the node " + name, [&] {
    return api.change("/api/v1/nodes/" + name, [due](Json& live) {
      if (due)
        live["metadata"]["annotations"][kHooksDue] = "true";
      else if (value_in(live, "/metadata/annotations").contains(kHooksDue))
        live["metadata"]["annotations"].erase(kHooksDue);
    });
  });
}

Json Maintenance::node(const std::string& name) {
  return Client(members_.control_plane(name).api()).get("/api/v1/nodes/" + name).value_or(Json());
}

void Maintenance::await_node(
    const std::string& name,
    const std::function<std::optional<std::string>(const Json& node)>& missing) {
  const auto why_not = [&] {
    const auto live = node(name);
    auto why = missing ? missing(live) : std::nullopt;
    if (!why) why = unready(live);
    if (!why && is_control_plane(name))
      why = unhealthy_component(members_.file, {name}, members_.fleet.at(name));
    return why;
  };
  const auto began = members_.here.clock.now();
  members_.here.clock.await(name + " to be ready", timeout(), [&] {
    const auto seen = attempt(why_not);
    const auto why = seen ? *seen : seen.why;
    if (!why) return NotYet();
    refuse_if_removed(name, began);
    refuse_if_control_plane_removed(began);  // the wait may ask its API server
    throw Silence(*why, doctor_remedy(members_.file));
  });
}

void Maintenance::refuse_if_control_plane_removed(Time waiting_since) {
  for (const auto& machine : members_.file.machines)
    if (machine.control_plane) refuse_if_removed(machine.name, waiting_since);
}

void Maintenance::refuse_if_removed(const std::string& name, Time waiting_since) {
  if (members_.here.clock.now() - waiting_since < kUntilRegistered) return;
  // The run itself removes the Node and the member that a reinstalled machine has left.
  if (has_predecessor(members_.survey, members_.survey.machine(name))) return;
  if (members_.survey.nodes.contains(name) &&
      attempt([&] { return node(name).is_null(); }).value == true)
    throw deleted_node_error(name);
  const auto& facts = members_.survey.machine(name).facts;
  if (!facts || facts->etcd_member.empty()) return;
  const auto listed = attempt([&] {
    return members_.control_plane(name).query(node_command::etcd_members()).at("members");
  });
  const auto member = facts->etcd_member.substr(0, facts->etcd_member.find('='));
  const auto may_be_it = [&](const Json& each) {
    return string_in(each, "/name") == member || string_in(each, "/name").empty();
  };
  if (listed && !listed->empty() && std::ranges::none_of(*listed, may_be_it))
    throw Error("the etcd member of " + name + " was removed during this run",
                fmt::format("to bring the machine back, run `kcluster reset` on it, and then `{} "
                            "--replace {}`",
                            members_.file.command("apply"), name));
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
    members_.fleet.at(name).check_quorum();  // a refusal comes before any pod is evicted
  }
  await_endpoint_watchers(name);
  if (hooks_follow) note_hooks_due(name, true);
  try {
    with_drained_node(
        plan_.drain_of(name), [&] { return members_.api(name); }, members_.here.clock,
        warnings_of(name), guard_, work);
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    attempt([&] {
      if (!hooks_follow) note_hooks_due(name, false);
      if (auto api = members_.api(name); !lacks_replicas(name)) forget_moved_workloads(name, api);
    });
    throw;
  }
  if (!action.stays_drained) end(name, hooks_follow);
}

bool Maintenance::lacks_replicas(const std::string& name) {
  const auto api = members_.api(name);
  const auto before = noted_counts(api.get("/api/v1/nodes/" + name).value_or(Json()));
  return missing_replica(before, name, NodeState::open, api).has_value();
}

void Maintenance::await_workloads(const std::string& name) {
  auto api = members_.api(name);
  await_noted_replicas(plan_.drain_of(name), NodeState::open, api, members_.here.clock);
  forget_moved_workloads(name, api);
  spread_dns(name);
}

void Maintenance::spread_dns(const std::string& name) {
  const std::lock_guard held(spreading_);
  auto api = members_.api(name);
  try_to_spread_dns(api, members_.here.clock, warnings_of(name));
}

void Maintenance::keep_workloads(const std::string& name, const std::function<void()>& work) {
  const auto before =
      attempt([&] { return count_ready(name, Client(members_.control_plane(name).api())); });
  work();
  if (before)
    await_replicas(plan_.drain_of(name), *before, NodeState::open, members_.api(name),
                   members_.here.clock);
}

void Maintenance::expect_api_restart() {
  if (members_.survey.control_planes().size() > 1 || !plan_.drain_of({}).waits_for_workloads())
    return;
  const std::lock_guard held(watching_);
  watchers_due_ = true;
  if (!usual_watchers_) usual_watchers_ = attempt([&] { return count_lasting_watchers(); }).value;
}

/// The API server needs minutes to notice that the clients on a dead machine are gone.
std::size_t Maintenance::count_lasting_watchers() {
  auto count = endpoint_watchers(*members_.control_plane().api());
  for (const auto& machine : members_.survey.machines)
    if (const auto& name = machine.spec.name; !machine.facts)
      for (const auto& pod : pods_on(name, members_.api()))
        if (count > 0 && readiness(pod).ready) --count;
  return count;
}

void Maintenance::await_endpoint_watchers(const std::string& name) {
  const std::lock_guard held(watching_);
  if (!watchers_due_ || usual_watchers_.value_or(0) == 0) return;
  // The control plane's own drain comes before the restart that was announced for its stage.
  watchers_due_ = is_control_plane(name);
  const auto missing = [&]() -> std::optional<std::string> {
    const auto count = endpoint_watchers(*members_.control_plane().api());
    if (count >= *usual_watchers_) return std::nullopt;
    pause(members_.here.clock, kBetweenCounts);
    throw Silence(fmt::format("{} of {} clients watch EndpointSlices, so Services might still send "
                              "requests to evicted pods",
                              count, *usual_watchers_),
                  "check the logs of kube-proxy and CoreDNS; if both work, run the same command "
                  "again" +
                      std::string(kDrainAnyway));
  };
  members_.here.clock.await("kube-proxy to reconnect", kWatchersLimit, missing);
}

void Maintenance::note_addons() {
  if (ready_addons_) return;
  ready_addons_.emplace();
  const Client api(members_.control_plane().api());
  if (const auto proxy = attempt([&] { return observe_kube_proxy(api); });
      proxy && proxy->trouble.empty())
    ready_addons_->push_back(kKubeProxy);
  if (const auto why = attempt([&] { return unready_dns(api); }); why && !*why)
    ready_addons_->push_back(kCoreDns);
}

void Maintenance::await_addons() {
  if (!ready_addons_ || !plan_.drain_of({}).waits_for_workloads()) return;
  if (std::ranges::count(*ready_addons_, kKubeProxy) > 0) roll_out_kube_proxy();
  if (std::ranges::count(*ready_addons_, kCoreDns) > 0)
    members_.here.clock.await("coredns to be ready",
                              std::chrono::duration_cast<Millis>(plan_.workload_timeout),
                              [&] { return unready_dns(members_.api()); });
}

void Maintenance::unblock_kube_proxy() {
  const auto is_absent = [](const SeenMachine& each) { return !each.facts; };
  const auto is_down = [](const auto& entry) { return readiness(entry.second).unknown; };
  if (std::ranges::none_of(members_.survey.machines, is_absent) &&
      std::ranges::none_of(members_.survey.nodes, is_down))
    return;
  if (const auto seen = observe_kube_proxy(members_.api()); seen.is_stuck() && seen.trouble.empty())
    roll_out_kube_proxy();
}

void Maintenance::roll_out_kube_proxy() {
  working_proxies_.clear();
  auto api = members_.api();
  const auto limit = std::max(plan_.workload_timeout, DrainPlan().workload_limit);
  kcluster::roll_out_kube_proxy(api, members_.here.clock,
                                std::chrono::duration_cast<Millis>(limit) +
                                    kRolloutPerNode * std::ssize(members_.survey.nodes));
}

bool Maintenance::has_kube_proxy_rules(const std::string& name, const std::string& metrics_url) {
  return members_.fleet.at(name).call(agent::has_kube_proxy_rules, {metrics_url});
}

std::vector<std::string> Maintenance::idle_kube_proxies(const std::vector<std::string>& drained) {
  if (!plan_.drain_of({}).waits_for_workloads()) return {};
  const auto api = members_.api();
  const auto seen =
      attempt([&] { return std::pair(observe_kube_proxy(api), kube_proxy_metrics_url(api)); });
  if (!seen) return {};  // the drain needs the API too, and says what is wrong with it
  std::vector<std::string> idle;
  std::mutex noting;
  Queues queues;
  for (const auto& machine : members_.survey.machines) {
    const auto& name = machine.spec.name;
    if (!machine.is_member() || members_.fleet.failure(name) || !seen->first.ready.contains(name) ||
        working_proxies_.contains(name) || std::ranges::count(drained, name) > 0)
      continue;
    queues.add({name}, [&] {
      // A machine that is lost now fails in its own turn.
      if (attempt([&] { return has_kube_proxy_rules(name, seen->second); }).value != false) return;
      const std::lock_guard held(noting);
      idle.push_back(name);
    });
  }
  queues.await_all();
  working_proxies_ = seen->first.ready;
  for (const auto& name : drained) working_proxies_.erase(name);
  std::ranges::sort(idle);
  return idle;
}

void Maintenance::await_kube_proxy(const std::string& name) {
  const auto url = kube_proxy_metrics_url(members_.api());
  members_.here.clock.await("kube-proxy to write its rules", kWatchersLimit, [&] {
    if (has_kube_proxy_rules(name, url)) return NotYet();
    throw Silence("its metrics at " + url + " show none, so Services may not work on this node",
                  "see whether it reaches the API server: `kubectl -n kube-system logs -l "
                  "k8s-app=kube-proxy --prefix`" +
                      std::string(kDrainAnyway));
  });
}

bool evicts_pods(const MachineAction& action, const Survey& survey) {
  return action.drains || (action.removes_node && readiness(survey.nodes.at(action.machine)).ready);
}

std::vector<Finding> empty_dir_losses_of(const std::vector<FleetStage>& stages, Members& members) {
  const auto drains = planned_drains(stages, members.survey);
  if (drains.empty()) return {};
  return survey_empty_dirs(drains, members.api());
}

std::vector<Finding> impact_of(const std::vector<FleetStage>& stages, Duration timeout,
                               Members& members) {
  auto drains = planned_drains(stages, members.survey);
  for (auto& drain : drains) drain.limit = std::chrono::ceil<Seconds>(timeout);
  const bool grows = members.survey.exists &&
                     std::ranges::any_of(FleetPlan{stages}.actions(), &MachineAction::adds_node);
  if (drains.empty() && !grows) return {};
  Client api(members.control_plane().api());
  const ImageSupply supply{[&](const Json& node, const auto& images) {
                             return unsupplied_images(node, images, members);
                           },
                           [&](const auto& images) { return how_to_supply(images, members.file); }};
  const bool is_offline = members.file.is_offline() && members.file.opened_bundle != nullptr;
  auto findings = drains.empty() ? std::vector<Finding>()
                                 : survey_impact(drains, api, is_offline ? &supply : nullptr);
  const auto dns = attempt([&] { return dns_pods(api); });
  if (grows && dns && is_crowded(*dns))
    findings.push_back({Finding::Weight::warning, kCoreDns.title(), dns->front().node,
                        "one of its pods is evicted, so that it runs on two nodes", ""});
  if (std::ranges::any_of(stages, &FleetStage::rolls_out_addons))
    if (const auto refused = refused_update(kKubeProxy, api)) findings.push_back(*refused);
  return findings;
}

void release_abandoned_lock(Members& members) {
  const auto api = members.control_plane().api();
  for (const auto& name : members.survey.control_planes())
    LockLease({name, kLockHolder}, {}, members.here.clock).release(*api);
}

std::optional<std::string> unhealthy_component(const MachinesFile& file,
                                               const std::vector<std::string>& machines,
                                               Remote& control_plane, Members* own_probes) {
  const auto status = control_plane.query(node_command::status());
  if (list_in(status, "/components").empty() || string_in(status, "/cluster/endpoint").empty())
    return "no API server responds";
  std::set<std::string> watched(machines.begin(), machines.end());
  for (const auto& machine : file.machines)
    if (machine.control_plane) watched.insert(machine.name);
  std::map<std::string, std::set<std::string>> probed;
  for (const auto& component : status["components"]) {
    const auto node = string_in(component, "/node"), name = string_in(component, "/name");
    if (!watched.contains(node) || component.at("healthy") == true) continue;
    if (own_probes != nullptr && string_in(component, "/evidence") == "pod") {
      if (!probed.contains(node)) probed[node] = healthy_on(node, status, *own_probes);
      if (probed[node].contains(name)) continue;
    }
    return fmt::format("{} on {}: {}", name, node, string_in(component, "/why"));
  }
  return std::nullopt;
}

}  // namespace kcluster

#include "phases/reconfigure/plan/fleet.h"

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/readiness.h"
#include "plan/hardening.h"
#include "plan/machines/differences.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

FleetLane address_lane(const MachinesFile& file, const Survey& survey, const SeenMachine& machine) {
  if (!needs_move(file, survey, machine)) return {};
  return {{machine.spec.name, "move the node to " + machine.spec.address, MoveNode(),
           machine.spec.control_plane ? "etcd, control plane, kubelet" : "kubelet"}};
}

/// Whether the node gets one of the settings by which is_hardened_kubelet() knows the profile.
bool hardens_kubelet(const MachinesFile& file, const Survey& survey, const std::string& node) {
  return is_hardened_kubelet(file.config.kubelet) &&
         std::ranges::any_of(list_in(survey.node_settings, "/" + node), [](const Json& change) {
           const auto key = string_in(change, "/key");
           return key == "kubelet.seccompDefault" || key == "kubelet.tlsCipherSuites";
         });
}

FleetLane settings_lane(const MachinesFile& file, const Survey& survey,
                        const SeenMachine& machine) {
  const auto& name = machine.spec.name;
  std::vector<std::string> parts, restarts;
  if (const auto due = survey.reconfigured.find(name); due != survey.reconfigured.end()) {
    parts.emplace_back("apply the changed settings");
    if (hardens_kubelet(file, survey, name))
      parts.emplace_back("set the mode of the kubelet's unit and configuration to 0600");
    restarts = due->second;
  }
  if (const auto due = machine.due_file_sets.find(kFilesSet); due != machine.due_file_sets.end()) {
    parts.push_back(files_summary(due->second));
    for (const auto& each : due->second.restarts)
      if (std::ranges::count(restarts, each) == 0) restarts.push_back(each);
  }
  if (parts.empty()) return {};
  return {{.machine = name,
           .summary = (machine.settings_need_drain ? "drain, " : "") + join(parts, "; "),
           .work = ApplySettings(),
           .restarts = join(restarts, ", "),
           .drains = machine.settings_need_drain,
           .failure_hint = name == survey.leader ? "" : "to roll back: apply the previous file"}};
}

FleetLane endpoint_lane(const MachinesFile& file, const Survey& survey,
                        const SeenMachine& machine) {
  if (machine.has_lost_server) {
    const auto& server = survey.machine(survey.leader).facts->server;
    return {{machine.spec.name, "use the API server at " + server, FollowControlPlane{server},
             "kubelet"}};
  }
  const auto wanted = file.endpoint();
  const bool stores =
      survey.endpoint.empty() || (survey.stores_endpoint && machine.spec.name == survey.leader);
  if (wanted.empty() || machine.keeps_server ||
      (machine.facts->server == "https://" + wanted && !stores))
    return {};
  return {{machine.spec.name, "use the endpoint " + wanted, SetEndpoint(),
           machine.spec.control_plane ? "kube-proxy" : "kubelet"}};
}

}  // namespace

void add_reconfiguration(const MachinesFile& file, const Survey& survey, const std::string& batch,
                         FleetPlan& plan) {
  const auto add = [&](auto lane_of) {
    plan.add_for_members(survey, batch,
                         [&](const SeenMachine& each) { return lane_of(file, survey, each); });
  };
  // A node that has not followed the cluster's endpoint may have no API server, which its settings
  // need. A new endpoint comes last, once the API servers have their settings.
  const bool is_new_endpoint = survey.endpoint != file.endpoint();
  add(address_lane);
  if (!is_new_endpoint) add(endpoint_lane);
  add(settings_lane);
  if (is_new_endpoint) add(endpoint_lane);
}

bool kube_proxy_skips_balancer(const MachinesFile& file, const Survey& survey) {
  return file.has_api_balancer() && !survey.kube_proxy_server.empty() &&
         survey.kube_proxy_server != api_balancer::url;
}

std::vector<std::string> nodes_in_kube_proxys_way(const Survey& survey) {
  std::vector<std::string> names;
  for (const auto& entry : survey.nodes) {
    const auto is_reached = [&](const SeenMachine& each) {
      return each.spec.name == entry.first && each.facts;
    };
    if (!readiness(entry.second).unknown && std::ranges::none_of(survey.machines, is_reached) &&
        !value_in(entry.second, "/metadata/annotations").contains(api_balancer::annotation))
      names.push_back(entry.first);
  }
  return names;
}

void add_kube_proxy_changes(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (kube_proxy_skips_balancer(file, survey))
    plan.add(step_alone(
        {survey.leader, "point kube-proxy at the API balancer", PointKubeProxy(), "kube-proxy"}));
  else if (survey.kube_proxy_is_stuck)
    plan.add(
        step_alone({survey.leader, "replace kube-proxy's old pods on the nodes that are not down",
                    RollOutKubeProxy(), "kube-proxy"}));
}

}  // namespace kcluster

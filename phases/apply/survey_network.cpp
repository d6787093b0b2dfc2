#include "phases/apply/survey_network.h"

#include <algorithm>

#include "base/json_in.h"
#include "kube/suspended_webhooks.h"
#include "kubernetes/pod_networks.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "phases/network/named_network.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

void read_tunnel(const MachinesFile& file, const Client& api, Survey& survey) {
  const auto shared = shared_tunnel(api);
  const auto wanted = shared.after({file.pod_network.vxlan_port, file.pod_network.tunnel_offload});
  survey.vxlan_port = shared.port;
  survey.tunnel_offload_due = wanted.offload != shared.offload;
  if (wanted.port == 0 && survey.vxlan_port != 0)
    throw Error("the cluster's pod network uses VXLAN, and its nodes may depend on that",
                "set `podNetwork: " + builtin_network_name(survey.vxlan_port) + "`");
  for (const auto& [name, node] : survey.nodes)
    if (!wanted.is_followed_by(bridge_node(node).tunnel)) survey.without_tunnel.insert(name);
}

void read_firewall(const MachinesFile& file, const Client& api, Survey& survey) {
  auto& seen = survey.firewall = {has_firewall(api), is_firewall_missing(api)};
  seen.is_outdated = !seen.is_missing && is_firewall_outdated(api);
  for (const auto& [name, node] : survey.nodes)
    if (bridge_node(node).has_firewall) seen.nodes.insert(name);
  if (seen.is_on || file.pod_network.network_policies != true) return;
  refuse_second_firewall(api);
  seen.policies_that_begin = policies_that_begin(api);
}

/// A network may also be nothing but a file that somebody has put on each node.
void refuse_foreign_cni_files(const Survey& survey) {
  for (const auto& machine : survey.machines)
    if (machine.is_member() && !machine.facts->cni_file.empty() &&
        machine.facts->cni_file != cni::bridge_file)
      throw Error(machine.spec.name + " has another pod network, in " + cni::directory + "/" +
                      machine.facts->cni_file,
                  "set `podNetwork: none` to leave it as it is, or remove it first");
}

void read_what_the_move_disturbs(const Client& api, Survey& survey) {
  api.for_each("/api/v1/pods?fieldSelector=status.phase%3DRunning", [&](const Json& pod) {
    if (value_in(pod, "/spec/hostNetwork") != true &&
        !value_in(pod, "/metadata/annotations").contains(kCalicoAddressAnnotation))
      survey.pods_to_restart.push_back(string_in(pod, "/metadata/namespace") + "/" +
                                       string_in(pod, "/metadata/name"));
  });
  const auto blocks = [](const Json& webhook) {
    return string_in(webhook, "/failurePolicy") == "Fail" &&
           value_in(webhook, "/clientConfig/service").is_object();
  };
  for_each_webhook_configuration(api, [&](const std::string&, const Json& configuration) {
    if (std::ranges::any_of(list_in(configuration, "/webhooks"), blocks))
      survey.webhooks_in_the_way.push_back(string_in(configuration, "/metadata/name"));
  });
}

}  // namespace

void survey_pod_network(const MachinesFile& file, const Client& api, Survey& survey) {
  if (!file.has_pod_network()) return;
  if (file.has_bridge() && bridge_wanted(api)) {
    read_tunnel(file, api, survey);
    return read_firewall(file, api, survey);
  }
  auto wanted = survey.network;
  if (wanted.choice.kind == PodNetworkChoice::Kind::none)  // it is an add-on
    wanted.choice.kind = PodNetworkChoice::Kind::manifest;
  if (const auto running = running_network(api); running && running->network == "calico") {
    survey.has_calico = true;
    survey.calico = running->version;
  }
  survey.moves_to_calico = cni_file_of(wanted) == cni::calico_file && has_builtin_network(api);
  if (survey.moves_to_calico) return read_what_the_move_disturbs(api, survey);
  refuse_second_network(wanted, api);
  if (!file.has_bridge()) return;
  refuse_foreign_cni_files(survey);
  survey.needs_builtin_network = true;
}

void refuse_network_in_addons(const MachinesFile& file, const Survey& survey, Fleet& fleet) {
  for (const auto& step : survey.addon_plan.changes)
    for (const auto& each : step.objects) {
      const auto name = string_in(each.object, "/metadata/name");
      const auto kind = string_in(each.object, "/kind");
      const bool is_network = (kind == "DaemonSet" && find_network_agent(name) != nullptr) ||
                              (kind == "Deployment" && name == "tigera-operator");
      if (each.kind == ObjectChange::Kind::add && is_network &&
          (file.has_bridge() || (survey.exists && !survey.moves_to_calico &&
                                 has_builtin_network(Client(fleet.at(survey.leader).api())))))
        throw Error("the add-on " + step.name + " is a pod network (" + name +
                        "), and the cluster's pods would stay on the built-in one",
                    "remove it; for Calico, set `podNetwork: calico`, and apply moves the cluster",
                    Exit::preflight);
    }
}

}  // namespace kcluster

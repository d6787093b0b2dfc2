#include "phases/apply/plan/network_move.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/error.h"
#include "base/json_in.h"
#include "kubernetes/pod_networks.h"
#include "phases/apply/plan/firewall.h"
#include "phases/network/plan/fleet.h"
#include "phases/setup/plan/fleet.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/network_release.h"
#include "plan/pod_images.h"

namespace kcluster {
namespace {

std::vector<std::string> images_to_start(const PodNetwork& network) {
  auto images = network.release ? network.release->node_images() : std::vector<std::string>();
  for (const auto& manifest : network.manifests)
    for (const auto& object : manifest.objects)
      for (const auto& image : pod_images(object))
        if (std::ranges::count(images, image.name) == 0) images.push_back(image.name);
  return images;
}

bool is_on_bridge(const SeenMachine& machine) {
  return machine.is_member() && machine.facts->has_bridge_parts;
}

bool calico_may_use_bridge(const MachinesFile& file, const Survey& survey) {
  const auto ranges = file.config.cluster.networking.pod_subnet.value();
  const auto has_pod_address = [&](const auto& entry) {
    const auto taken =
        parse_cidr(string_in(entry.second, "/metadata/annotations/projectcalico.org~1IPv4Address"));
    return taken && ranges &&
           std::ranges::any_of(*ranges, [&](const Cidr& each) { return each.overlaps(*taken); });
  };
  return survey.has_calico && (std::ranges::any_of(survey.machines, is_on_bridge) ||
                               std::ranges::any_of(survey.nodes, has_pod_address));
}

std::optional<Finding> processor_fault(const SeenMachine& machine, const Survey& survey) {
  const auto* release = survey.network.release;
  const bool is_due = release != nullptr && release->network == "calico";
  if (!machine.facts || !machine.facts->lacks_x86_64_v2 || (!is_due && machine.is_member()))
    return std::nullopt;
  try {
    refuse_old_processor(is_due ? Version::parse(release->version) : survey.calico);
  } catch (const Error& error) {
    return machine_fault(machine.spec.name, error.what(), error.remedy);
  }
  return std::nullopt;
}

template <class Action>
bool has_performed(const FleetPlan& plan, const Survey& survey) {
  return std::ranges::any_of(plan.actions(), [&](const MachineAction& action) {
    return action.work.as<Action>() != nullptr &&
           std::ranges::count(survey.performed, action.summary, &PerformedAction::summary) > 0;
  });
}

}  // namespace

bool is_amid_network_move(const FleetPlan& plan, const Survey& survey) {
  if (!survey.moves_to_calico || has_performed<FinishNetworkMove>(plan, survey)) return false;
  const auto has_left = [](const SeenMachine& each) {
    return each.is_member() && !is_on_bridge(each);
  };
  return has_performed<BeginNetworkMove>(plan, survey) ||
         std::ranges::any_of(survey.machines, has_left);
}

std::string notice_of_network_move(const Survey& survey) {
  const auto& pods = survey.pods_to_restart;
  return fmt::format(
      "the move to Calico stops every pod that is not on the host's network, all at once{}. They "
      "start again with new addresses when Calico runs, usually within two minutes; until then "
      "they, their Services and the cluster's DNS do not respond. Disruption budgets and preStop "
      "hooks do not apply, pods with restartPolicy Never fail, and NetworkPolicies take effect, "
      "but a pod may run without its policies until calico-node is ready on its node",
      pods.empty() ? "" : fmt::format(" ({}: {})", pods.size(), few_names(pods)));
}

std::vector<Finding> pod_network_faults(const MachinesFile& file, const Survey& survey) {
  auto faults = firewall_faults(file, survey);
  for (const auto& machine : survey.machines)
    if (const auto fault = processor_fault(machine, survey)) faults.push_back(*fault);
  if (!survey.moves_to_calico) return faults;
  for (const auto& name : unlisted_nodes(file, survey))
    faults.push_back(
        machine_fault(name, "it is not in the file, and would stay on the old network",
                      "add it, or remove it with --prune before you change podNetwork"));
  for (const auto& name : unmanaged_nodes(file, survey))
    faults.push_back(machine_fault(name, "it is unmanaged, and would stay on the old network",
                                   "have its owner remove it before you change podNetwork"));
  for (const auto& machine : survey.machines)
    if (!machine.facts && survey.nodes.contains(machine.spec.name))
      faults.push_back(machine_fault(
          machine.spec.name, "the move to Calico needs every node, and it was not reached",
          "start it, or remove it with --prune before you change podNetwork"));
  return faults;
}

void add_move_to_calico(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!survey.moves_to_calico) return;
  const auto& leader = survey.leader;
  if (survey.network_due && file.pulls_images())
    plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& each) -> FleetLane {
      auto images = images_to_start(survey.network);
      std::erase_if(images, [&](const std::string& image) {
        return std::ranges::count(each.facts->images, image) > 0;
      });
      if (!is_on_bridge(each) || images.empty()) return {};
      return {{each.spec.name, "pull Calico's images",
               PullImages{std::move(images), !file.ignores("ImagePull")}}};
    });
  const auto& webhooks = survey.webhooks_in_the_way;
  const auto add_step = [&](MachineAction action) {
    plan.add({.lanes = {{std::move(action)}}, .essential = true});
  };
  add_step({leader,
            "begin the move to Calico" +
                (webhooks.empty() ? "" : "; suspend the webhooks of " + few_names(webhooks)),
            BeginNetworkMove()});
  const auto first_of_outage = plan.stages.size();
  plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& each) -> FleetLane {
    if (!is_on_bridge(each)) return {};
    return {{each.spec.name, "stop the pods on the built-in network, and remove it",
             LeaveBuiltinNetwork{{node_command::leave_pod_network()}}, "kubelet, those pods"}};
  });
  if (survey.network_due && survey.network.moves_from.empty())
    add_step({leader, installation_summary(file, survey.network), ApplyPodNetwork()});
  if (calico_may_use_bridge(file, survey))
    add_step(
        {leader, "let Calico detect the nodes' addresses again", RestartCalico(), "calico-node"});
  add_step({leader, "wait for the pods, and remove the built-in network's objects",
            FinishNetworkMove()});
  for (auto& stage : std::span(plan.stages).subspan(first_of_outage))
    for (auto& lane : stage.lanes) lane.front().failure_hint = kPodsStayStopped;
}

}  // namespace kcluster

#include "phases/apply/in_use.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "config/syntax.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"
#include "observe/stored_configuration.h"
#include "phases/reconfigure/endpoint.h"
#include "plan/machines/differences.h"
#include "plan/machines/recovery.h"
#include "plan/versions/removals.h"

namespace kcluster {
namespace {

/// A node that joins gets the stored configuration, and an in-place restore brings back an older
/// one. A restore onto a new machine puts back the manifests too, so it needs nothing stored.
bool needs_stored_configuration(const Survey& survey) {
  const auto recovery = last_recovery(survey);
  return (recovery && recovery->stage == ClusterRecovery::Stage::join &&
          !recovery->onto_new_machine) ||
         std::ranges::any_of(survey.machines, [](const SeenMachine& each) {
           return each.facts && !each.is_member();
         });
}

/// Otherwise an upgrade has stopped half way, and the stored version says how far it got.
bool does_everything_run(const std::string& version, const Survey& survey) {
  const auto is_done = [&](const SeenMachine& each) {
    return !each.facts || (each.facts->unfinished == Unfinished::none &&
                           (!each.spec.control_plane || each.facts->control_plane == version));
  };
  return std::ranges::all_of(survey.machines, is_done) &&
         std::ranges::all_of(survey.nodes, [&](const auto& node) {
           return string_in(node.second, "/status/nodeInfo/kubeletVersion") == version;
         });
}

void take_running_version(const Fleet& fleet, Survey& survey) {
  const auto& running = survey.machine(survey.leader).facts->control_plane;
  if (!Version::parse(running) || Version::parse(running) == Version::parse(survey.version) ||
      needs_stored_configuration(survey) || !does_everything_run(running, survey))
    return;
  fleet.warn(survey.leader,
             fmt::format("the ConfigMap kubeadm-config has kubernetesVersion {}, but the cluster "
                         "runs {}; the next upgrade corrects that",
                         survey.version, running));
  survey.version = running;
}

/// The file may name the endpoint that is in use instead of a stored one that is not, or none.
void take_endpoint_in_use(const MachinesFile& file, const Fleet& fleet, Survey& survey) {
  const auto is_control_plane = [](const SeenMachine& each) {
    return each.spec.control_plane && each.is_member();
  };
  const auto stored = survey.endpoint;
  if (stored.empty() && std::ranges::count_if(survey.machines, is_control_plane) < 2) return;
  for (const auto& machine : survey.machines) {
    if (!is_control_plane(machine)) continue;
    const auto in_use = endpoint_in_use(stored, {survey.kube_proxy_server, machine.facts->server});
    if (in_use == stored || (!file.endpoint().empty() && in_use != file.endpoint())) continue;
    survey.endpoint = in_use;
    survey.stores_endpoint = !file.endpoint().empty() && needs_stored_configuration(survey);
    if (!survey.stores_endpoint)
      fleet.warn(survey.leader, stale_endpoint_words(stored, in_use) +
                                    "; to store that, run there: kcluster reconfigure endpoint " +
                                    in_use);
    return;
  }
}

bool has_own_proxy(const SeenMachine& machine) {
  const auto& server = machine.facts->server;
  return server != api_balancer::url && is_loopback_host(url_host(server));
}

bool is_leaving(const std::string& host, const MachinesFile& file, const Survey& survey) {
  return std::ranges::any_of(unlisted_nodes(file, survey), [&](const std::string& node) {
    return node == host || last_known_address(survey, node) == host;
  });
}

bool reaches_api(const SeenMachine& machine, Fleet& fleet) {
  return static_cast<bool>(
      attempt([&] { return fleet.at(machine.spec).api(Seconds(5))->get("/livez"); }));
}

/// Without an endpoint, a restore at another address moves the API, also for a worker that is off.
void find_lost_servers(Fleet& fleet, Survey& survey) {
  const auto& server = survey.machine(survey.leader).facts->server;
  for (auto& machine : survey.machines)
    machine.has_lost_server = machine.is_member() && !machine.spec.control_plane &&
                              machine.facts->server != server && !has_own_proxy(machine) &&
                              !is_loopback_host(url_host(server)) && !reaches_api(machine, fleet);
}

/// `is_moving`: kcluster has changed the endpoint, or is about to.
void find_own_servers(const MachinesFile& file, bool is_moving, Fleet& fleet, Survey& survey) {
  const auto wanted = file.endpoint();
  if (wanted.empty()) return find_lost_servers(fleet, survey);
  if (file.has_api_balancer()) return;
  const bool is_stored = !survey.endpoint.empty() && !survey.stores_endpoint;
  for (auto& machine : survey.machines) {
    if (!machine.is_member() || machine.facts->server == "https://" + wanted) continue;
    const auto& server = machine.facts->server;
    if (has_own_proxy(machine)) {
      machine.keeps_server = is_stored || !machine.spec.control_plane;
      continue;
    }
    machine.keeps_server = !is_moving && server != api_balancer::url &&
                           !is_leaving(url_host(server), file, survey) &&
                           reaches_api(machine, fleet);
    if (machine.keeps_server)
      fleet.warn(machine.spec.name,
                 fmt::format("it reaches the API at {0} instead of the endpoint {1}, and stays so; "
                             "to change that, run there: kcluster reconfigure endpoint {1}",
                             server, wanted));
  }
}

/// The upgrade's own checks judge the stored configuration.
bool would_stop_upgrade(const ClusterConfiguration& stored, const MachinesFile& file,
                        const Client& api, const Survey& survey) {
  if (survey.version == file.version()) return false;
  const auto kubelet = attempt([&] {
    return one_mapping(stored_text(api, names::kubelet_config, "kubelet"), names::kubelet_config)
        .value_or(Json());
  });
  return !refused_arguments({stored, kubelet.value.value_or(Json()), Json(), ""},
                            *file.config.cluster.kubernetes_version.value())
              .empty();
}

}  // namespace

void survey_what_is_in_use(const MachinesFile& file, const ClusterConfiguration& stored,
                           const Client& api, Fleet& fleet, Survey& survey) {
  take_running_version(fleet, survey);
  const auto differs = [&](const SeenMachine& each) {
    return each.is_member() && each.facts->server != "https://" + survey.endpoint;
  };
  const bool is_own = !survey.virtual_ip.empty() || survey.endpoint == api_balancer::endpoint ||
                      (!survey.endpoint.empty() && std::ranges::any_of(survey.machines, differs) &&
                       was_moved_to(survey.endpoint, api));
  if (!is_own) take_endpoint_in_use(file, fleet, survey);
  find_own_servers(file, is_own || survey.endpoint.empty() || survey.stores_endpoint, fleet,
                   survey);
  if (needs_stored_configuration(survey) || would_stop_upgrade(stored, file, api, survey))
    survey.stale_settings = StaleSettings::replaced;
}

void check_control_plane_labels(const MachinesFile& file, const Fleet& fleet,
                                const Survey& survey) {
  const bool is_needed = survey.control_planes().size() > 1 &&
                         (survey.version != file.version() || !survey.node_settings.empty());
  std::vector<Finding> faults;
  for (const auto& machine : survey.machines) {
    const auto& name = machine.spec.name;
    if (!machine.spec.control_plane || !machine.is_member() || !survey.nodes.contains(name) ||
        is_control_plane_node(survey.nodes.at(name)))
      continue;
    const auto what = fmt::format("its Node lacks the label {}", names::control_plane_label);
    if (is_needed && has_control_plane_role(survey.nodes.at(name)))
      faults.push_back(machine_fault(name, what + ", by which the control planes find each other",
                                     label_command(name)));
    else
      fleet.warn(name, what + "; to add it: " + label_command(name));
  }
  fleet.refuse_if_unfit(faults);
}

std::string with_port(const std::string& endpoint, unsigned default_port) {
  auto parsed = parse_host_port(endpoint);
  if (parsed && parsed->port.empty()) parsed->port = std::to_string(default_port);
  return parsed ? parsed->text() : "";
}

std::string stale_endpoint_words(const std::string& stored, const std::string& in_use) {
  return fmt::format("the ConfigMap kubeadm-config has {}, but the cluster uses {}",
                     stored.empty() ? "no controlPlaneEndpoint" : "controlPlaneEndpoint " + stored,
                     in_use);
}

}  // namespace kcluster

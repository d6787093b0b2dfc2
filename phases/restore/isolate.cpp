#include "phases/restore/isolate.h"

#include "kube/cluster_info.h"
#include "kubernetes/names.h"
#include "manifest/template.h"
#include "phases/network/virtual_ip.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/reset/remove_node.h"

namespace kcluster {
namespace {

/// An API server takes a moment to load a new policy, and never does if its plugin is off.
void await_hold(Client& api, const Clock& clock) {
  const Json binding{{"apiVersion", "v1"},
                     {"kind", "Binding"},
                     {"metadata", {{"name", "probe"}}},
                     {"target", {{"kind", "Node"}, {"name", "probe"}}}};
  const auto missing = [&]() -> std::optional<std::string> {
    const auto response =
        api.post("/api/v1/namespaces/default/pods/probe/binding?dryRun=All", binding);
    if (response.body.find("kcluster-rehearsal") != std::string::npos) return std::nullopt;
    return "the API server does not enforce the ValidatingAdmissionPolicy kcluster-rehearsal";
  };
  clock.await("the workloads to be held", std::chrono::minutes(1), missing);
}

void hold_workloads(Client& api, const Clock& clock) {
  for (const auto& object : fill_all("rehearsal", {})) api.apply(object, "kcluster");
  await_hold(api, clock);
}

}  // namespace

void isolate_copy(const IsolationPlan& plan, Client& api, const Clock& clock, const Tell& sink) {
  if (plan.rehearsal == Rehearsal::workloads_held) hold_workloads(api, clock);
  forget_virtual_ip(api);
  const auto endpoint = plan_endpoint(plan.endpoint, {});
  if (api.get(system_config_map(names::kubeadm_config))) name_in_configuration(endpoint, api);
  if (api.get(cluster_info_path)) name_in_cluster_info(endpoint, api);
  name_in_kube_proxy(endpoint, api);
  for (const auto& node : plan.nodes)
    if (delete_node(node, api)) tell(sink, {Event::Kind::did, node, "removed the original's node"});
}

}  // namespace kcluster

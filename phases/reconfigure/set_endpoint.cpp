#include "phases/reconfigure/set_endpoint.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/host_port.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "node/api.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "observe/endpoint_node.h"
#include "observe/membership.h"
#include "phases/network/virtual_ip_commands.h"
#include "phases/reconfigure/endpoint.h"
#include "plan/pods/static_pod.h"
#include "workflow/kubelet_guard.h"

namespace kcluster {
namespace {

std::string next_step(const EndpointPlan& plan) {
  if (!plan.node.control_plane) return fmt::format("this node's kubelet now uses {}\n", plan.url);
  if (plan.balanced)
    return fmt::format(
        "the cluster's endpoint is now {}, the API balancer of each node\n\nControl planes can "
        "join now: kcluster join-command --control-plane\n",
        plan.url);
  return fmt::format(
      "the cluster's endpoint is now {0}\n\nWorkers keep using the address they joined with. On "
      "each of them run:\n\n  kcluster reconfigure endpoint {1}\n\nControl planes can join now: "
      "kcluster join-command --control-plane\n",
      plan.url, plan.endpoint);
}

/// In a dry run the cluster there is only looked at.
void reach_cluster(const EndpointPlan& plan, Runner& runner) {
  const char* path = plan.node.control_plane ? paths::admin_conf : paths::kubelet_conf;
  runner.reach(endpoint(read_kubeconfig(path, runner.observed().files)));
}

EndpointPlan plan_api_balancer(const SeenEndpointNode& node, const Ports& observed) {
  require_api_balancer(observed.files, observed.system);
  if (!node.control_plane && shared_api_servers(own_client(observed)).empty())
    throw Error("no control plane uses the API balancer yet",
                "run the same command on the control planes first", Exit::usage);
  auto plan = plan_endpoint(api_balancer::endpoint, node);
  plan.balanced = true;
  return plan;
}

EndpointPlan plan_of(const EndpointOptions& options, const Ports& observed) {
  if (options.endpoint.empty() && options.virtual_ip.empty() && !options.api_balancer)
    throw Error("no endpoint was given",
                "name HOST:PORT, or use --api-balancer or --virtual-ip ADDRESS", Exit::usage);
  const auto node = observe_endpoint_node(observed.files);
  if (options.api_balancer || wants_api_balancer(options.endpoint, observed))
    return plan_api_balancer(node, observed);
  if (options.virtual_ip.empty()) return plan_endpoint(options.endpoint, node);
  if (!node.control_plane)
    throw Error("only control planes share a virtual IP",
                "on a worker: kcluster reconfigure endpoint " + options.virtual_ip, Exit::usage);
  const auto own = observe_membership(observed.files).control_plane->local_api;
  const auto shared = shared_virtual_ip(own_client(observed));
  if (shared.empty())
    require_virtual_ip(options.virtual_ip, own.advertise_address, observed);
  else if (shared != options.virtual_ip)
    throw Error("the cluster already has the virtual IP " + shared + ", which its nodes depend on",
                "use that one", Exit::usage);
  auto plan = plan_endpoint(host_port(options.virtual_ip, own.bind_port), node);
  plan.shares_from = own.advertise_address;
  return plan;
}

}  // namespace

void set_endpoint(const EndpointOptions& options, Runner& runner) {
  auto plan = plan_of(options, runner.observed());
  plan.leaves_balancer =
      plan.url != api_balancer::url && !balanced_servers(runner.observed().files).empty();
  runner.begin_transaction(Operation::endpoint);
  if (const auto& here = runner.observed(); !plan.node.control_plane || plan.leaves_balancer)
    require_restartable_kubelet(here.files, here.system, here.clock.now());
  reach_cluster(plan, runner);
  Ports& ports = runner.ports();
  runner.run(endpoint_table(), plan, {"", options.skip_phases});
  ports.report.results.push_back({"endpoint", plan.endpoint, next_step(plan)});
}

}  // namespace kcluster

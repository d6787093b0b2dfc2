#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "base/text.h"
#include "cli/init/command.h"
#include "cli/node.h"
#include "cli/output.h"
#include "cli/reconfigure/change.h"
#include "cli/session.h"
#include "cli/tables.h"
#include "cli/virtual_ip.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "observe/endpoint_node.h"
#include "observe/membership.h"
#include "phases/network/virtual_ip.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/reconfigure/table.h"
#include "plan/pods/static_pod.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

struct EndpointOptions {
  std::string endpoint, virtual_ip;
  std::vector<std::string> skip_phases;
  bool dry_run = false;
};

std::string next_step(const EndpointPlan& plan) {
  if (!plan.node.control_plane) return fmt::format("this node's kubelet now uses {}\n", plan.url);
  return fmt::format(
      "the cluster's endpoint is now {0}\n\nWorkers keep using the address they joined with. On "
      "each of them run:\n\n  kcluster reconfigure endpoint {1}\n\nControl planes can join now: "
      "kcluster join-command --control-plane\n",
      plan.url, plan.endpoint);
}

/// In a dry run the cluster there is only looked at.
void reach_cluster(const EndpointPlan& plan, Node& node) {
  const char* path = plan.node.control_plane ? paths::admin_conf : paths::kubelet_conf;
  node.reach(endpoint(read_kubeconfig(path, node.observed().files)));
}

EndpointPlan plan_of(const EndpointOptions& options, const Ports& observed) {
  if (options.endpoint.empty() && options.virtual_ip.empty())
    throw Error("no endpoint was given", "name HOST:PORT, or use --virtual-ip ADDRESS",
                Exit::usage);
  const auto node = observe_endpoint_node(observed.files);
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

void run_change_endpoint(const Globals& globals, const EndpointOptions& options) {
  Node node(globals, options.dry_run ? Node::Effects::dry : Node::Effects::real);
  const auto plan = plan_of(options, node.observed());
  node.hold();
  reach_cluster(plan, node);
  Ports& ports = node.ports();
  const Selection selection{"", options.skip_phases};
  run_steps(due_steps<EndpointPlan>(endpoint_table(), plan, ports, selection), ports.tell,
            node.stop());
  ports.report.results.push_back({"endpoint", plan.endpoint, next_step(plan)});
  print_outcome(ports.report, node.would_change(), globals.output);
}

}  // namespace

void add_reconfigure_endpoint(CLI::App& command, Session& session) {
  auto options = std::make_shared<EndpointOptions>();
  command.add_option("endpoint", options->endpoint,
                     "HOST or HOST:PORT of a load balancer or DNS name");
  command
      .add_option("--virtual-ip", options->virtual_ip,
                  "instead: a free address that the control planes share; needs keepalived")
      ->excludes("endpoint");
  command.add_option("--skip-phases", options->skip_phases, "phases to skip, comma-separated")
      ->delimiter(',');
  command.add_flag("--dry-run", options->dry_run, "show what would be done; change nothing");
  command.footer(phase_list<EndpointPlan>(endpoint_table()));
  add_output(command, session.globals);
  runs(command, session, [&session, options] { run_change_endpoint(session.globals, *options); });
}

}  // namespace kcluster

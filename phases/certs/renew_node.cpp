#include "phases/certs/renew_node.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "manifest/static_pod.h"
#include "node/rest.h"
#include "node/user_phases/steps.h"
#include "observe/node.h"

namespace kcluster {
namespace {

constexpr const char* kAll = "all";

std::vector<std::string> named(const RenewRequest& request, const RenewalPlan& plan) {
  std::vector<std::string> names = request.names;
  const bool all = std::find(names.begin(), names.end(), kAll) != names.end();
  if (all && names.size() > 1)
    throw Error("\"all\" already includes every certificate", "specify \"all\" or individual names",
                Exit::usage);
  if (all) names.clear();
  for (const auto& row : plan.rows)
    if (all) names.push_back(row.name);
  for (const auto& name : names) plan.row(name);
  return names;
}

}  // namespace

void renew_node(const RenewRequest& request, Runner& runner) {
  auto& ports = runner.ports();
  RenewPlan plan{renewal_plan(request.choice, runner)};
  plan.names = named(request, plan.certificates);
  // Whoever configures a lifetime and then renews has asked for it. The timer sets within_days.
  const bool has_own_lifetime =
      plan.certificates.validity != ClusterConfiguration().certificate_validity;
  plan.certificates.may_shorten = request.shorten || (has_own_lifetime && !request.within_days);
  runner.lock_node();
  if (request.within_days)
    plan.names = expiring(plan.certificates, plan.names, std::chrono::days(*request.within_days),
                          ports.files, ports.clock.now());
  if (!plan.names.empty()) runner.require_finished(Operation::renewal);
  plan.restarts = plan_restarts(plan.certificates, plan.names, runner);
  plan.restarts.enabled = !request.no_restart && !runner.dry_run();
  for (const auto& component : plan.restarts.static_pods())
    if (!selected(request.phases, component)) plan.restarts.skipped.push_back(component);
  const UserPhases user({"certs renew"}, request.phases, runner);
  // The timer runs every day, mostly with nothing to renew.
  runner.run(plan.names.empty() ? due_steps(renew_table(), plan, ports, request.phases)
                                : user.steps(renew_table(), plan, ports),
             {.show_skipped = false});
  auto components = plan.restarts.static_pods();
  if (plan.restarts.enabled && selected(request.phases, "etcd") &&
      ports.files.look(manifest_path("kube-apiserver")))
    restart_server_with_etcd(components);
  if (plan.restarts.kubelet) components.emplace_back("kubelet");
  report_restarts(plan.restarts, components, request.phases, ports.report);
}

RestartPlan plan_restarts(const RenewalPlan& plan, const std::vector<std::string>& names,
                          Runner& runner) {
  auto& ports = runner.ports();
  const auto renewed = renewable(plan, names, ports.files, ports.clock.now());
  const auto socket = attempt([&] { return kubelet_socket(ports.files); });
  if (!socket)
    tell(ports.tell,
         {Event::Kind::warning, "container runtime", "its socket is unknown: " + socket.why});
  return {.users = certificate_users(plan, renewed, ports.files),
          .kubelet = std::ranges::count(renewed, "kubelet.conf") > 0,
          .cri_socket = socket.value.value_or(""),
          .access = restart_access(runner)};
}

void report_restarts(const RestartPlan& plan, std::vector<std::string> components,
                     const Selection& selection, Report& report) {
  std::vector<std::string> done, due;
  for (auto& name : components)
    (plan.enabled && selected(selection, name) ? done : due).push_back(std::move(name));
  const auto add = [&](const char* key, const char* words, const std::vector<std::string>& names) {
    report.results.push_back(
        {key, Json(names), names.empty() ? "" : words + join(names, ", ") + "\n"});
  };
  if (plan.enabled) add("restarted", "restarted with the new certificates: ", done);
  if (!plan.enabled || !due.empty())
    add("toRestart", "still to be restarted to use the new certificates: ", due);
}

}  // namespace kcluster

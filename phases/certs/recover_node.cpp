#include "phases/certs/recover_node.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "kubernetes/paths.h"
#include "node/read_configuration.h"
#include "observe/etcd.h"
#include "phases/certs/recover.h"
#include "phases/join/observe/discovery.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

constexpr Millis kAway{10000};  // no API server responds once all certificates have expired

/// How the cluster is found and asked. Throws Error (exit usage) when nobody says.
JoinConfiguration access_of(const RecoverOptions& options, const Files& files) {
  if (const auto& name = options.join_config; !name.empty()) {
    auto config = merge_join_flags(load_join(read_configuration(name, files), name), {}).config;
    auto& discovery = config.discovery;
    if (discovery.token && !discovery.tls_bootstrap)
      discovery.tls_bootstrap = discovery.token->token;
    return config;
  }
  if (!options.access.endpoint)
    throw Error("a worker's certificate must be signed by the cluster",
                "run `kcluster certs recover` on a control plane first; it prints the command for "
                "this node",
                Exit::usage);
  return merge_join_flags({}, options.access).config;
}

KubeletBootstrapPlan bootstrap_plan(const KubeletIdentity& kubelet, const Discovered& found,
                                    const Timeouts& timeouts) {
  return {kubelet.node,    kubelet.cluster,    kubelet.server,        found.bootstrap.authorities,
          kubelet.ca_file, kubelet.pki_folder, timeouts.tls_bootstrap};
}

void discover_cluster(const JoinConfiguration& access, Runner& runner, RecoverPlan& plan) {
  auto& observed = runner.observed();
  const auto found = discover(access, read_only(observed));
  plan.bootstrap = bootstrap_plan(plan.kubelet, found, access.timeouts);
  plan.bootstrap_api = endpoint(found.bootstrap);
  runner.reach(plan.bootstrap_api);
}

void refuse_access(const JoinFlags& access) {
  if (!access.endpoint && !access.token && access.discovery_token_ca_cert_hash.empty() &&
      !access.discovery_token_unsafe_skip_ca_verification)
    return;
  throw Error("this node is a control plane: it signs its own certificates",
              "kcluster certs recover, without HOST:PORT and token", Exit::usage);
}

RecoverPlan inspect_node(const RecoverOptions& options, Runner& runner) {
  const auto& ports = runner.ports();
  RecoverPlan plan;
  plan.control_plane = manifest_place(ports.files, "kube-apiserver").has_value();
  if (plan.control_plane) {
    refuse_access(options.access);
    plan.certificates = renewal_plan(options.choice, runner);
    plan.names = plan.certificates.control_plane_names();
  }
  plan.started = ports.clock.now();
  plan.kubelet = kubelet_identity(ports.files, plan.started);
  return plan;
}

/// Something has expired, or a recovery was interrupted.
bool needs_recovery(const RecoverPlan& plan, const Files& files) {
  return plan.kubelet.fault || read_recovery(files) ||
         !expiring(plan.certificates, plan.names, Seconds(0), files, plan.started).empty();
}

/// Whatever can be refused is refused before the recovery is recorded.
void begin(const RecoverOptions& options, Runner& runner, RecoverPlan& plan) {
  auto& ports = runner.ports();
  require_signers(plan.certificates, plan.names, ports.files, plan.started);
  if (!plan.control_plane && plan.kubelet.fault)
    discover_cluster(access_of(options, ports.files), runner, plan);
  runner.lock_node();
  plan.recovery = begin_recovery(ports.files, plan.started);
  plan.certificates.begun = plan.recovery.begun;
  plan.restarts = plan_restarts(plan.certificates, plan.names, runner);
}

/// Returns false if etcd has no quorum after the restarts. The phases after them need one.
bool run_phases(const RecoverPlan& plan, const Selection& selection, Runner& runner) {
  auto& ports = runner.ports();
  const auto steps = due_steps(recover_table(), plan, ports, selection);
  const auto restarts = [&](const Step& step) { return plan.restarts.find(step.name) != nullptr; };
  const auto after_restarts = std::find_if(steps.rbegin(), steps.rend(), restarts).base();
  const auto has_quorum = [&] { return !lacks_quorum(plan, ports.files); };
  const RunOptions options{
      .show_skipped = false, .api_timeout = kAway, .can_become_healthy = has_quorum};
  runner.run({steps.begin(), after_restarts}, options);
  if (after_restarts != steps.begin() && !has_quorum()) return false;
  runner.run({after_restarts, steps.end()}, options);
  return true;
}

void report_recovery(const RecoverPlan& plan, const Selection& selection, bool quorum,
                     Report& report) {
  auto components = plan.restarts.static_pods();
  components.insert(components.begin(), "kubelet");
  report_restarts(plan.restarts, components, selection, report);
  const auto before = plan.recovery.before.string();
  report.results.push_back(
      {"before", before, fmt::format("the previous files are in {}\n", before)});
  if (plan.control_plane)
    report.results.back().words +=
        "copies of admin.conf, such as ~/.kube/config, contain the old certificate: copy the file "
        "again\n";
  const auto& name = plan.kubelet.node;
  const bool ready = plan.restarts.enabled && quorum && selected(selection, "node");
  report.results.push_back({"node",
                            {{"name", name}, {"ready", ready}},
                            ready ? fmt::format("node {} is ready again\n", name) : ""});
}

void tell_leaderless(Report& report) {
  report.results.push_back(
      {"quorum", false,
       "etcd has no leader yet: this node is recovered as far as possible on its own. Run\n\n     "
       "kcluster certs recover\n\non the other control planes now; with the second one the cluster "
       "responds again. Then run\nit here once more to complete the recovery\n"});
}

}  // namespace

bool needs_recovery_first(const Ports& ports) {
  const auto needs = attempt([&] {
    if (!manifest_place(ports.files, "kube-apiserver")) return false;
    const auto pem = read_kubeconfig(paths::kubelet_conf, ports.files).certificate;
    const auto expires = Certificate::parse(pem, paths::kubelet_conf).front().not_after();
    return expires <= std::chrono::floor<Seconds>(ports.clock.now()) ||
           read_recovery(ports.files).has_value();
  });
  return needs.value.value_or(false);
}

void recover_node(const RecoverOptions& options, Runner& runner) {
  if (options.access.endpoint) access_of(options, runner.observed().files);
  check_names(options.phases, row_names(recover_table()));
  auto& ports = runner.ports();
  const bool live = options.restarts && !runner.dry_run();
  auto plan = inspect_node(options, runner);
  bool quorum = true;
  if (needs_recovery(plan, ports.files)) {
    begin(options, runner, plan);
    plan.restarts.enabled = live;
    quorum = run_phases(plan, options.phases, runner);
    report_recovery(plan, options.phases, quorum, ports.report);
    // otherwise the next run does the rest
    if (quorum && options.phases.skip.empty()) end_recovery(ports.files);
  } else {
    ports.report.results.push_back(
        {"certificates", Json::array(),
         "no certificate of this node has expired; nothing was changed\n"});
  }
  if (!quorum) tell_leaderless(ports.report);
  if (quorum && live && plan.control_plane) report_nodes_to_recover(ports);
}

}  // namespace kcluster

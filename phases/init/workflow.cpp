#include "phases/init/workflow.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "config/machines.h"
#include "config/node_range.h"
#include "kube/wrong_node.h"
#include "node/endpoint/api_balancer.h"
#include "node/preflight.h"
#include "node/user_phases/steps.h"
#include "observe/node.h"
#include "observe/services.h"
#include "phases/init/inherit.h"
#include "phases/init/table.h"
#include "phases/network/virtual_ip_commands.h"
#include "plan/settle.h"
#include "preflight/run.h"
#include "workflow/journalled.h"

namespace kcluster {
namespace {

Journal journal_of(const Prepared& prepared, const InitOptions& options) {
  Journal journal;
  journal.wishes =
      wishes_of(prepared.settled, options, prepared.pod_network, prepared.initial_control_planes);
  const auto& token = prepared.settled.init.bootstrap_tokens.front();
  journal.token = token.bearer()->clone();
  journal.certificate_key = prepared.settled.init.certificate_key->clone();
  return journal;
}

std::vector<Step> init_steps(const Prepared& prepared, const std::string& phase, Runner& runner) {
  const auto& settled = prepared.settled;
  runner.expect(settled.init.node.name, first_node_ranges(settled.cluster));
  const PhaseFacts facts{"init", settled.init.node.name, "control-plane",
                         prepared.plan.wait.advertise_address,
                         settled.cluster.kubernetes_version.text()};
  return UserPhases(facts, prepared.selection(phase), runner)
      .steps(init_table(), prepared.plan, runner.ports());
}

}  // namespace

// Errors are reported before anything is written, even the lock. With the lock the node is read
// again, because another command may have changed it in between.
/// So that the checks run on a new machine, and say how to install what it lacks.
static void assume_usual_installation(Config& wishes, const Files& files, const System& system) {
  if (wishes.init.node.cri_socket.empty() && cri_sockets(files).empty())
    wishes.init.node.cri_socket = socket_of_runtime(
        attempt([&] { return system.unit_file_state("crio.service"); }).value.value_or(std::nullopt)
            ? "cri-o"
            : "containerd");
  if (wishes.cluster.kubernetes_version.empty() && installed_kubelet(files, system).empty())
    wishes.cluster.kubernetes_version = newest_known_version().text();
}

PreflightReport check_before_init(const InitOptions& options, Runner& runner) {
  auto& observed = runner.observed();
  auto input = read_init_input(options, observed);
  assume_usual_installation(input.wishes, observed.files, observed.system);
  const Prepared prepared = prepare_init(input, options, Scope::part, observed, "");
  require_virtual_ip(options.virtual_ip, prepared.plan.wait.advertise_address, observed);
  if (options.api_balancer) require_api_balancer(observed.files, observed.system);
  const auto& plan = prepared.plan.preflight;
  PreflightReport report{"init",
                         run_all_checks("init", init_checks(), plan.checks, read_only(observed))};
  if (const auto placed = attempt([&] { runner.check_user_phases(); });
      !placed && std::ranges::count(report.checks, "UserPhases", &Checked::name) == 0)
    report.checks.push_back(invalid_user_phases(placed.why));
  apply_ignores(report.checks, plan.ignored);
  return report;
}

void require_preflight_passed(const PreflightReport& report) {
  if (std::ranges::count(findings_of(report.checks), Finding::Weight::error, &Finding::weight) > 0)
    throw Error("preflight failed", "fix the problems in the table", Exit::preflight);
}

Prepared begin_init(const InitOptions& options, const std::string& phase, Runner& runner) {
  const auto scope = phase.empty() ? Scope::whole : Scope::part;
  // On a worker, both would end with the advice to remove what makes it a member.
  if ((phase.empty() && options.flags.ignore_preflight_errors.empty()) ||
      (phase.starts_with("kubeconfig") && options.phase.kubeconfig_dir.empty() &&
       !options.flags.config))
    refuse_on_worker(runner.observed().files, Exit::preflight,
                     phase.empty()
                         ? "; to leave that cluster and create a new one here, begin with "
                           "`kcluster reset`"
                         : "");
  auto judged = options;
  if (scope == Scope::whole || !has_run_as_control_plane(runner.observed().files))
    judged.flags.cluster_is = ClusterIs::planned;
  const auto input = read_init_input(judged, runner.observed(), phase);
  auto prepared = prepare_init(input, options, scope, runner.observed(), phase);
  if (scope == Scope::whole)
    require_version_for_new_cluster(prepared.settled.cluster.kubernetes_version);
  if (prepared.settled.init.dry_run) runner.begin_dry_run();
  if (runner.dry_run()) return prepared;
  runner.lock_node();
  Ports quiet = runner.observed();
  quiet.tell = {};  // the warnings were shown already
  return prepare_init(input, options, scope, quiet, phase);
}

void run_init_phase(const Prepared& prepared, const std::string& phase, Runner& runner) {
  runner.run(init_steps(prepared, phase, runner));
}

void run_whole_init(const Prepared& prepared, const InitOptions& options, Runner& runner,
                    const std::function<void()>& show_result) {
  const auto steps = init_steps(prepared, "", runner);
  runner.vouch_for_node();
  try {
    run_journalled(steps, journal_of(prepared, options), runner, show_result,
                   prepared.joins_later() ? JournalEnd::left_open : JournalEnd::finished);
  } catch (Error& error) {
    // Only a whole init may advise this: the wait also runs on nodes that have data.
    if (error.exit != Exit::interrupted &&
        std::ranges::count(error.during, "phase wait-control-plane") > 0)
      error.remedy +=
          "; to start over with a changed configuration: `kcluster reset`, then `kcluster init`";
    throw;
  }
}

}  // namespace kcluster

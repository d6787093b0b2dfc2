#include "phases/certs/approve_command.h"

#include "base/error.h"
#include "node/certs/approve_serving.h"
#include "node/reach.h"
#include "observe/stored_configuration.h"
#include "plan/certs/api_names.h"

namespace kcluster {
namespace {

/// What stays undecided has to be seen in the journal of the timer's runs, too.
void warn_of_pending(const std::vector<ServingVerdict>& verdicts, const Tell& sink) {
  for (const auto& one : verdicts)
    if (one.outcome == ServingVerdict::Outcome::pending)
      tell(sink, {Event::Kind::warning, one.request, "left pending: " + one.why});
}

void approve_now(const ApproveServingOptions& options, Runner& runner) {
  auto cluster = reach(options.kubeconfig, runner, api_patience);
  const auto names = plan_api_names(stored_configuration(cluster.api));
  const ServingChoice choice{
      options.names, options.deny ? ServingChoice::Misfits::deny : ServingChoice::Misfits::keep};
  const auto verdicts = approve_serving(choice, names, cluster.api);
  Ports& ports = runner.ports();
  warn_of_pending(verdicts, ports.tell);
  ports.report.results.push_back(serving_result(verdicts));
}

/// By itself the timer denies nothing: what it does not take stays for somebody to look at.
void require_plain(const ApproveServingOptions& options) {
  if (options.names.empty() && !options.deny) return;
  throw Error("the timer approves every valid request and denies none",
              "do not combine --install-timer with names or --deny", Exit::usage);
}

}  // namespace

void approve_serving_requests(const ApproveServingOptions& options, Runner& runner) {
  if (options.install_timer) require_plain(options);
  auto& ports = runner.ports();
  if (options.remove_timer) {
    remove_approval_timer(ports.files, ports.system);
  } else if (options.install_timer) {
    const auto kubeconfig = kubeconfig_path(options.kubeconfig, runner.observed()).string();
    ports.report.results.push_back(
        install_approval_timer(approval_command(ports.system.facts().program, kubeconfig),
                               options.schedule, ports.files, ports.system, ports.tell));
  } else {
    approve_now(options, runner);
  }
}

}  // namespace kcluster

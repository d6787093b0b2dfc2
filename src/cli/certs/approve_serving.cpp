#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/certs/command.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "observe/stored_configuration.h"
#include "phases/certs/approval_timer.h"
#include "phases/certs/approve_serving.h"
#include "phases/reach.h"
#include "plan/certs/api_names.h"

namespace kcluster {
namespace {

using Misfits = ServingChoice::Misfits;
using Outcome = ServingVerdict::Outcome;

struct ApproveServingOptions {
  ServingChoice choice;
  std::string kubeconfig, schedule = usual_approval_schedule;
  bool deny = false, install_timer = false, remove_timer = false;
};

/// What stays undecided has to be seen in the journal of the timer's runs, too.
void warn(const std::vector<ServingVerdict>& verdicts, const Tell& sink) {
  for (const auto& one : verdicts)
    if (one.outcome == Outcome::pending)
      tell(sink, {Event::Kind::warning, one.request, "left pending: " + one.why});
}

void approve(const ApproveServingOptions& options, Runner& runner) {
  auto cluster = reach(options.kubeconfig, runner, api_patience);
  const auto names = plan_api_names(stored_configuration(cluster.api));
  const auto verdicts = approve_serving(options.choice, names, cluster.api);
  Ports& ports = runner.ports();
  warn(verdicts, ports.tell);
  ports.report.results.push_back(serving_result(verdicts));
}

/// By itself the timer denies nothing: what it does not take stays for somebody to look at.
void require_plain(const ApproveServingOptions& options) {
  if (options.choice.names.empty() && !options.deny) return;
  throw Error("the timer approves every valid request and denies none",
              "do not combine --install-timer with names or --deny", Exit::usage);
}

void run_approve_serving(const Globals& globals, ApproveServingOptions options) {
  if (options.install_timer) require_plain(options);
  options.choice.misfits = options.deny ? Misfits::deny : Misfits::keep;
  LocalRunner runner(globals);
  Ports& ports = runner.ports();
  if (options.remove_timer) {
    remove_approval_timer(ports.files, ports.system);
  } else if (options.install_timer) {
    const auto kubeconfig = kubeconfig_path(options.kubeconfig, runner.observed()).string();
    ports.report.results.push_back(
        install_approval_timer(approval_command(ports.system.facts().program, kubeconfig),
                               options.schedule, ports.files, ports.system, ports.tell));
  } else {
    approve(options, runner);
  }
  print_outcome(ports.report, would_change(runner), globals.output);
}

}  // namespace

void add_approve_serving(CLI::App& certs, Session& session) {
  auto* c = certs.add_subcommand("approve-serving",
                                 "approve valid serving certificate requests of kubelets");
  auto options = std::make_shared<ApproveServingOptions>();
  c->add_option("name", options->choice.names, "names of CSRs; default: all pending ones");
  add_kubeconfig(*c, options->kubeconfig);
  c->add_flag("--deny", options->deny, "deny invalid requests; default: leave them pending");
  auto* install = c->add_flag("--install-timer", options->install_timer,
                              "install a systemd timer that checks twice a minute (--schedule)");
  c->add_option("--schedule", options->schedule, "timer schedule in systemd.time(7) format")
      ->needs(install);
  c->add_flag("--remove-timer", options->remove_timer, "remove the timer")->excludes(install);
  add_dry_run(*c);
  add_output(*c, session.globals);
  runs(*c, session, [&session, options] { run_approve_serving(session.globals, *options); });
}

}  // namespace kcluster

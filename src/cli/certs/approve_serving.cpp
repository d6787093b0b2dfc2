#include <CLI/App.hpp>

#include "cli/certs/command.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/certs/approve_command.h"

namespace kcluster {
namespace {

void run_approve_serving(const Globals& globals, const ApproveServingOptions& options) {
  LocalRunner runner(globals);
  approve_serving_requests(options, runner);
  print_outcome(runner.ports().report, would_change(runner), globals.output);
}

}  // namespace

void add_approve_serving(CLI::App& certs, Session& session) {
  auto* c = certs.add_subcommand("approve-serving",
                                 "approve valid serving certificate requests of kubelets");
  auto options = std::make_shared<ApproveServingOptions>();
  c->add_option("name", options->names, "names of CSRs; default: all pending ones");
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

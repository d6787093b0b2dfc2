#include <CLI/App.hpp>

#include "cli/dry_run_text.h"
#include "cli/reconfigure/command.h"
#include "cli/tables.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/reconfigure/set_endpoint.h"

namespace kcluster {
namespace {

void run_change_endpoint(const Globals& globals, const EndpointOptions& options) {
  LocalRunner runner(globals);
  set_endpoint(options, runner);
  print_outcome(runner.ports().report, would_change(runner), globals.output);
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
  command
      .add_flag("--api-balancer", options->api_balancer,
                "instead: a balancer on each node; needs haproxy")
      ->excludes("endpoint", "--virtual-ip");
  command.add_option("--skip-phases", options->skip_phases, "phases to skip, comma-separated")
      ->delimiter(',');
  add_dry_run(command);
  command.footer(phase_list<EndpointPlan>(endpoint_table()));
  add_output(command, session.globals);
  runs(command, session, [&session, options] { run_change_endpoint(session.globals, *options); });
}

}  // namespace kcluster

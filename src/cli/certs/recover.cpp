#include <CLI/App.hpp>

#include "cli/certs/command.h"
#include "cli/dry_run_text.h"
#include "cli/join/command.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "phases/certs/fleet.h"
#include "phases/certs/recover.h"
#include "phases/certs/recover_node.h"

namespace kcluster {
namespace {

void recover(const Globals& globals, RecoverOptions options) {
  options.restarts = globals.rootfs == "/";
  LocalRunner runner(globals);
  recover_node(options, runner);
  const auto& report = runner.ports().report;
  auto changes = would_change(runner);
  if (runner.dry_run() && options.restarts) changes += would_restart(report, options.phases);
  print_outcome(report, changes, globals.output);
}

void add_access(CLI::App& c, JoinFlags& access) {
  c.add_option("api-server-endpoint", access.endpoint, "on a worker: HOST:PORT of the API server");
  c.add_option("--token", access.token, "on a worker: bootstrap token");
  add_authority_flags(c, access);
}

}  // namespace

void add_certs_recover(CLI::App& certs, Session& session) {
  auto* c = certs.add_subcommand(
      "recover", "recover this node after its certificates have expired, the kubelet's included");
  auto options = std::make_shared<RecoverOptions>();
  add_access(*c, options->access);
  c->add_option(
       "--join-config", options->join_config,
       "on a worker: JoinConfiguration with the endpoint and the token; - for standard input")
      ->excludes("api-server-endpoint", "--token");
  add_certs_choice(*c, options->choice);
  c->add_option("--skip-phases", options->phases.skip, "phases to skip, comma-separated")
      ->delimiter(',');
  c->footer(phase_list(recover_table()));
  add_dry_run(*c);
  add_output(*c, session.globals);
  const auto machines = add_changed_machines(*c);
  runs(*c, session, [&session, options, machines] {
    if (machines->file.empty()) return recover(session.globals, *options);
    run_upkeep(session.globals, *machines, {}, recover_certificates);
  });
}

}  // namespace kcluster

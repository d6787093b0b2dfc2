#include <CLI/App.hpp>

#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "phases/network/api_balancer_commands.h"

namespace kcluster {

void add_api_balancer(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  auto servers = std::make_shared<std::vector<std::string>>();
  auto* install = command.add_subcommand(
      "install", "start this node's API balancer, or give it other API servers");
  install->add_option("address", *servers, "IP or IP:PORT of a control plane; it learns the others")
      ->required();
  add_dry_run(*install);
  add_output(*install, session.globals);
  runs(*install, session, [&session, servers] {
    LocalRunner runner(session.globals);
    install_own_api_balancer(*servers, runner.ports());
    print_outcome(runner.ports().report, would_change(runner), session.globals.output);
  });
  runs(*command.add_subcommand("sync", "update its API servers from the cluster; a timer runs it"),
       session, [&session] { sync_own_api_balancer(LocalRunner(session.globals).ports()); });
}

}  // namespace kcluster

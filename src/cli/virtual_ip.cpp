#include <CLI/App.hpp>

#include "cli/local_runner.h"
#include "phases/network/virtual_ip_commands.h"

namespace kcluster {

void add_virtual_ip(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  auto* check = command.add_subcommand(
      "check", "exit 1 unless this node's API server is ready; keepalived runs it");
  auto* before_start = check->add_flag("--before-start");
  before_start->description("instead, exit 1 if a machine outside this cluster holds the address");
  runs(*check, session, [&session, before_start] {
    LocalRunner runner(session.globals);
    if (before_start->count() > 0) return refuse_foreign_virtual_ip(runner.ports());
    require_ready_api_server(runner.ports());
  });
  runs(*command.add_subcommand("sync", "update keepalived's peers; a timer runs it"), session,
       [&session] { sync_own_virtual_ip(LocalRunner(session.globals).ports()); });
}

}  // namespace kcluster

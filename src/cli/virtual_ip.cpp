#include <CLI/App.hpp>

#include "cli/local_runner.h"
#include "phases/network/virtual_ip_commands.h"

namespace kcluster {

void add_virtual_ip(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  runs(*command.add_subcommand("check",
                               "exit 1 unless this node's API server is ready; keepalived runs it"),
       session, [&session] { require_ready_api_server(LocalRunner(session.globals).ports()); });
  runs(*command.add_subcommand("sync", "update keepalived's peers; a timer runs it"), session,
       [&session] { sync_own_virtual_ip(LocalRunner(session.globals).ports()); });
}

}  // namespace kcluster

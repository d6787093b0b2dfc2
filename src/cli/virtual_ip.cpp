#include "cli/virtual_ip.h"

#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/attempt.h"
#include "cli/local_runner.h"
#include "phases/network/virtual_ip.h"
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

void report_virtual_ip(const Ports& ports, std::vector<Result>& results) {
  const auto found = attempt([&] { return read_virtual_ip(ports.files); });  // only root may
  if (!found || !*found) return;
  const auto& ip = **found;
  const bool held = has_address(ip.address, ports.system);
  results.push_back({"virtualIP",
                     {{"address", ip.address}, {"held", held}},
                     fmt::format("virtual IP {}: this node {} it\n", ip.address,
                                 held ? "holds" : "does not hold")});
}

}  // namespace kcluster

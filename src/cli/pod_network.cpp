#include <CLI/App.hpp>

#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "phases/network/bridge_commands.h"
#include "phases/network/bridge_watch.h"

namespace kcluster {
namespace {

/// A row of `kcluster pod-network`.
struct Action {
  const char *name, *summary;
  void (*run)(Runner&, const ShowResult&);
};

constexpr Action kActions[] = {
    {"sync", "update this node's routes to other nodes' pods", sync_own_bridge},
    {"install", "add this node to the cluster's built-in network, and install its service",
     install_own_bridge},
    {"remove", "remove the built-in network from this node", remove_own_bridge},
};

void run_action(const Action& action, const Globals& globals) {
  LocalRunner runner(globals);
  action.run(runner, [&] {
    if (globals.output == "text") print_text(would_change(runner));
    print_results(runner.ports().report, globals.output);
  });
}

void add_action(CLI::App& command, Session& session, const Action& action) {
  auto* made = command.add_subcommand(action.name, action.summary);
  add_dry_run(*made);
  add_output(*made, session.globals);
  const auto watch = std::make_shared<bool>(false);
  if (action.run == sync_own_bridge)
    made->add_flag("--watch", *watch, "keep them up to date until Ctrl-C, as the service does")
        ->excludes("--dry-run");
  const auto stops_pods = std::make_shared<bool>(false);
  if (action.run == remove_own_bridge)
    made->add_flag("--stop-pods", *stops_pods,
                   "also stop the pods on it; they start again once the node has another network");
  runs(*made, session, [&session, &action, watch, stops_pods] {
    if (*stops_pods)
      return run_action({action.name, action.summary, remove_own_bridge_and_pods}, session.globals);
    if (!*watch) return run_action(action, session.globals);
    LocalRunner runner(session.globals);
    watch_bridge(runner.ports());
  });
}

}  // namespace

void add_pod_network(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  for (const auto& action : kActions) add_action(command, session, action);
}

}  // namespace kcluster

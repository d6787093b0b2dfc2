#include <CLI/App.hpp>
#include <fmt/format.h>

#include <memory>

#include "base/error.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "http/real_http.h"
#include "kube/kubelet_access.h"
#include "phases/network/bridge.h"

namespace kcluster {
namespace {

void show(const Runner& runner, Report& report, Result result, const std::string& output) {
  report.results.push_back(std::move(result));
  if (output == "text") fmt::print("{}", would_change(runner));
  print_results(report, output);
}

void require_reach(const BridgeWork& work) {
  if (work.findings.empty()) return;
  throw Error(fmt::format("not all pods can be reached from this node: {} pod ranges were skipped",
                          work.findings.size()),
              "follow the warnings; pods on the other nodes are reachable");
}

enum class Keep { no, yes };

// The cluster is only looked at, so that a dry run asks the real one too.
void take_part(const Globals& globals, Duration limit, Keep keep) {
  LocalRunner runner(globals);
  Ports& w = runner.ports();
  const auto access = kubelet_access(w.files);
  const Client api(make_http(access.endpoint, runner.stop()),
                   {&w.clock, std::chrono::duration_cast<Millis>(limit)});
  const BridgePlan plan{access.node, w.system.facts().program, limit};
  const auto work = sync_bridge(plan, api, w.files, w.system, w.clock, w.tell);
  if (keep == Keep::yes) keep_bridge(plan, w.files, w.system, w.tell);
  show(runner, w.report, bridge_result(plan, work), globals.output);
  if (keep == Keep::yes) require_reach(work);
}

// Under a timer, what is not ready yet is the next run's, and a node that is out of reach is no
// failure of this one's: it is warned of.
void sync(const Globals& globals) { take_part(globals, Duration(0), Keep::no); }

void install(const Globals& globals) { take_part(globals, std::chrono::minutes(1), Keep::yes); }

void remove(const Globals& globals) {
  LocalRunner runner(globals);
  Ports& w = runner.ports();
  remove_bridge(w.files, w.system, w.tell);
  show(runner, w.report, left_of_bridge(w.system.facts()), globals.output);
}

/// A row of `kcluster pod-network`.
struct Action {
  const char *name, *summary;
  void (*run)(const Globals&);
};

constexpr Action kActions[] = {
    {"sync", "update this node's routes to other nodes' pods once", sync},
    {"install", "add this node to the cluster's bridge network, and install its timer", install},
    {"remove", "remove the bridge network from this node", remove},
};

void add_action(CLI::App& command, Session& session, const Action& action) {
  auto* made = command.add_subcommand(action.name, action.summary);
  add_dry_run(*made);
  add_output(*made, session.globals);
  runs(*made, session, [&session, run = action.run] { run(session.globals); });
}

}  // namespace

void add_pod_network(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  for (const auto& action : kActions) add_action(command, session, action);
}

}  // namespace kcluster

#include <CLI/App.hpp>

#include "cli/drain_help.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/reset/remove_workflow.h"

namespace kcluster {
namespace {

void remove(const Globals& globals, const RemoveOptions& options) {
  LocalRunner runner(globals);
  remove_from_cluster(options, runner);
  print_outcome(runner.ports().report, would_change(runner), globals.output);
}

}  // namespace

void add_node(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  auto* c = command.add_subcommand("remove", "drain a node and remove it from the cluster");
  auto options = std::make_shared<RemoveOptions>();
  c->add_option("name", options->node, "node name")->required();
  c->add_option("--timeout", options->timeout, "timeout for draining the node (default 5m)");
  c->add_option("--workload-timeout", options->workload_timeout, kWorkloadTimeoutHelp);
  c->add_flag("--force", options->choices.force, kForceDrainHelp);
  c->add_flag("--allow-quorum-loss", options->choices.allow_quorum_loss,
              "remove its etcd member even if the others lose their quorum");
  add_kubeconfig(*c, options->kubeconfig);
  add_dry_run(*c);
  add_output(*c, session.globals);
  runs(*c, session, [&session, options] { remove(session.globals, *options); });
}

}  // namespace kcluster

#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/config/command.h"
#include "cli/config/drift_remedy.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "node/reach.h"
#include "phases/reconfigure/find_drift.h"

namespace kcluster {
namespace {

void run_config_diff(const Globals& globals, const DriftOptions& options) {
  LocalRunner runner(globals);
  Ports& ports = runner.ports();
  const auto [drifts, config, can_adopt] = find_drift(options, ports);
  print_results(ports.report, globals.output);
  std::fflush(stdout);
  if (!drifts.empty())
    throw Error(
        fmt::format("{} {} on this node differ{} from the cluster's configuration", drifts.size(),
                    drifts.size() == 1 ? "thing" : "things", drifts.size() == 1 ? "s" : ""),
        drift_remedy(drifts, config, can_adopt));
}

}  // namespace

void add_config_diff(CLI::App& config, Session& session) {
  auto* c = config.add_subcommand(
      "diff", "show how this node differs from the cluster's configuration; exit 1 if it does");
  auto options = std::make_shared<DriftOptions>();
  c->add_option(
      "--config", options->config,
      "kubeadm configuration file to compare with; default: the cluster's stored configuration");
  c->add_option(
      "--patches", options->patches,
      "directory with patches that should be applied; default: the one the node was created with");
  add_kubeconfig(*c, options->kubeconfig);
  const auto machines = add_machines_file(*c);
  add_output(*c, session.globals);
  runs(*c, session, [&session, options, machines] {
    if (machines->file.empty()) return run_config_diff(session.globals, *options);
    config_diff_of_machines(session.globals, *machines);
  });
}

}  // namespace kcluster

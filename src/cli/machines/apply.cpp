#include <fmt/format.h>
#include <CLI/App.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/confirm.h"
#include "cli/local_runner.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/session.h"
#include "machines/describe.h"
#include "machines/workflow.h"
#include "manifest/template.h"
#include "phases/network/read_manifests.h"
#include "phases/reach.h"
#include "plan/machines/plan.h"
#include "ports/ports.h"

namespace kcluster {
namespace {

struct ApplyOptions : ApplyRequest {
  bool yes = false;
};

void run_apply(const Globals& globals, const MachinesOptions& machines, ApplyOptions options) {
  Driver driver(globals, machines);
  if (machines.file != "-") options.file_path = absolute(machines.file);
  check_local_files(options, driver.file, driver.runner.observed());
  options.network = read_pod_network(driver.file.pod_network, driver.runner.observed());
  // a plan that is only shown, or that someone is asked about, must be complete
  if (options.yes && !driver.runner.dry_run()) driver.fleet.connect();
  const ApplyHooks hooks{plan_approval(options.yes, globals, driver.runner),
                         [&] { driver.board.close(); }};
  std::optional<Error> failed_check;
  const auto work = [&] {
    failed_check = plan_and_apply(options, hooks, driver.file, driver.fleet, driver.runner);
  };
  driver.runner.dry_run() ? work() : driver.locked(work);
  Json failed = Json::array();
  for (const auto& each : driver.fleet.failures())
    failed.push_back({{"machine", each.name}, {"error", each.what}, {"remedy", each.remedy}});
  auto& report = driver.runner.observed().report;
  report.results.push_back({"failed", failed, ""});
  print_results(report, globals.output);
  std::fflush(stdout);
  if (!failed_check) return driver.fleet.require_no_failure();
  std::ranges::copy(driver.fleet.failures(), std::back_inserter(failed_check->findings));
  throw Error(*failed_check);
}

void print_machines(const Globals& globals) {
  LocalRunner runner(globals);
  fmt::print("{}", describe_own_cluster(runner.ports()));
}

}  // namespace

void add_apply(CLI::App& command, Session& session) {
  const auto machines = add_machines_file(command);
  command.get_option("--file")->required();
  const auto options = std::make_shared<ApplyOptions>();
  command.add_flag("-y,--yes", options->yes, "do not prompt");
  add_dry_run(command, "check the machines and show the plan; change nothing");
  command.add_flag("--prune", options->choices.prune,
                   "drain, remove and reset nodes that are not in the file");
  command.add_flag("--force", options->choices.force,
                   "let drains also evict pods without a controller");
  command.add_flag("--skip-check", options->skip_check, "do not end with kcluster check");
  command.add_option("--batch", options->choices.batch,
                     "how many workers restart at once: a number or a share (default 10%)");
  command.add_option("--kubeconfig", options->kubeconfig,
                     "kubeconfig to add the cluster to; default: $KUBECONFIG, ~/.kube/config");
  add_output(command, session.globals);
  runs(command, session,
       [&session, machines, options] { run_apply(session.globals, *machines, *options); });
}

void add_print_machines(CLI::App& print, Session& session) {
  runs(*print.add_subcommand("machines-defaults", "print an example file for kcluster apply"),
       session, [] { fmt::print("{}", find_template("machines-defaults").text); });
  runs(*print.add_subcommand("machines", "print this cluster as a file for kcluster apply"),
       session, [&session] { print_machines(session.globals); });
}

}  // namespace kcluster

#include "cli/check.h"

#include <CLI/App.hpp>

#include "base/warnings.h"
#include "cli/local_runner.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "phases/check/check.h"
#include "phases/check/fleet.h"

namespace kcluster {
namespace {

struct CheckOptions {
  std::string kubeconfig, timeout = "30s";
};

void show(const CheckReport& report, const std::string& output) {
  if (output == "text")
    print_text(report.result.words);
  else
    print_value(report.result.value, output);
  std::fflush(stdout);
  if (report.error) throw Error(*report.error);
}

void check_here(const Globals& globals, const CheckOptions& options) {
  const auto timeout = parse_timeout(options.timeout);
  LocalRunner runner(globals);
  const auto report = check_report(check_from_this_node(options.kubeconfig, timeout, runner));
  tell_warnings(runner.ports().tell, report.warnings);
  show(report, globals.output);
}

void check_everywhere(const Globals& globals, const CheckOptions& options,
                      const MachinesOptions& machines) {
  const auto timeout = parse_timeout(options.timeout);
  Driver driver(globals, machines);
  auto report = check_file(driver.file, timeout, driver.fleet, driver.runner.ports().clock);
  driver.board.close();
  if (report.error)
    std::ranges::copy(driver.fleet.failures(), std::back_inserter(report.error->findings));
  show(report, globals.output);
  driver.fleet.require_no_failure();
}

}  // namespace

void add_check(CLI::App& command, Session& session) {
  auto options = std::make_shared<CheckOptions>();
  add_kubeconfig(command, options->kubeconfig);
  command.add_option("--timeout", options->timeout,
                     "how long a failing check is repeated (default 30s)");
  const auto machines = add_machines_file(command, {"--timeout"});
  add_output(command, session.globals);
  runs(command, session, [&session, options, machines] {
    if (machines->file.empty()) return check_here(session.globals, *options);
    check_everywhere(session.globals, *options, *machines);
  });
}

}  // namespace kcluster

#include <CLI/App.hpp>

#include "cli/init/command.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "phases/init/workflow.h"
#include "phases/upgrade/next_kubelet.h"
#include "report/preflight.h"

namespace kcluster {
namespace {

void print(const PreflightReport& report, const std::string& output) {
  if (output != "text") return print_value(to_json(report), output);
  print_text(table(report));
}

void run_preflight(const Globals& globals, const InitOptions& options) {
  LocalRunner runner(globals);
  const auto report = check_before_init(options, runner);
  print(report, globals.output);
  require_preflight_passed(report);
}

}  // namespace

void add_preflight(CLI::App& command, Session& session) {
  auto options = std::make_shared<InitOptions>();
  auto which = std::make_shared<std::string>("init");
  command.add_option("command", *which, "command to check for: init")
      ->check(CLI::IsMember({"init"}));
  add_output(command, session.globals);
  add_init_flags(command, *options);
  const auto* kubelet = command.add_option("--next-kubelet")->group("");  // for commands with -f
  runs(command, session, [&session, options, which, kubelet] {
    if (kubelet->count() == 0) return run_preflight(session.globals, *options);
    LocalRunner runner(session.globals);
    check_node_offline(kubelet->as<std::string>(), options->flags.ignore_preflight_errors,
                       runner.observed());
  });
}

}  // namespace kcluster

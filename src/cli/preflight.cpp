#include <CLI/App.hpp>
#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "cli/init/command.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "phases/network/virtual_ip_commands.h"
#include "phases/preflight.h"
#include "preflight/run.h"
#include "report/preflight.h"

namespace kcluster {
namespace {

void print(const PreflightReport& report, const std::string& output) {
  if (output != "text") return print_value(to_json(report), output);
  fmt::print("{}", table(report));
}

void run_preflight(const Globals& globals, const InitOptions& options) {
  LocalRunner runner(globals);
  Ports& ports = runner.observed();
  const Prepared prepared = prepare_init(options, Scope::part, ports);
  require_virtual_ip(options.virtual_ip, prepared.plan.wait.advertise_address, runner.observed());
  const auto& plan = prepared.plan.preflight;
  PreflightReport report{"init", run_checks(init_checks(), plan.checks, read_only(ports))};
  apply_ignores(report.checks, plan.ignored);
  print(report, globals.output);
  const auto findings = findings_of(report.checks);
  const bool failed = std::any_of(findings.begin(), findings.end(), [](const Finding& finding) {
    return finding.weight == Finding::Weight::error;
  });
  if (failed) throw Error("preflight failed", "fix the problems in the table", Exit::preflight);
}

}  // namespace

void add_preflight(CLI::App& command, Session& session) {
  auto options = std::make_shared<InitOptions>();
  auto which = std::make_shared<std::string>("init");
  command.add_option("command", *which, "command to check for: init")
      ->check(CLI::IsMember({"init"}));
  add_output(command, session.globals);
  add_init_flags(command, *options);
  runs(command, session, [&session, options, which] { run_preflight(session.globals, *options); });
}

}  // namespace kcluster

#include "cli/audit.h"

#include <CLI/App.hpp>
#include <fmt/format.h>

#include "base/attempt.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "observe/audit.h"
#include "phases/reach.h"
#include "report/audit.h"

namespace kcluster {
namespace {

using Mark = AuditPoint::Result;

struct AuditOptions {
  std::string kubeconfig, fail_on;
  bool failed = false;
};

/// One that was named has to be there; a worker usually has none.
Attempt<Kubeconfig> asker(const std::string& given, const Ports& ports) {
  const auto path = kubeconfig_path(given, ports);
  if (!given.empty() && !ports.files.look(path))
    throw Error("there is no kubeconfig " + path.string(), "specify one with --kubeconfig",
                Exit::usage);
  return attempt([&] { return read_kubeconfig(path, ports.files); });
}

void show(const AuditReport& report, const AuditOptions& options, const std::string& output) {
  const auto shown = options.failed ? AuditShown::failed : AuditShown::all;
  if (output == "json" || output == "yaml")
    print_value(to_json(report, shown), output);
  else
    fmt::print("{}", table(report, shown));
  std::fflush(stdout);
}

/// What could not be seen may be anything: it counts as a warning does.
void judge(const AuditReport& report, const std::string& fail_on) {
  if (fail_on.empty()) return;
  const auto failed = report.count(Mark::fail);
  const auto rest =
      fail_on == "fail" ? 0 : report.count(Mark::warning) + report.count(Mark::unseen);
  if (failed + rest == 0) return;
  throw Error(fmt::format("{} audit checks failed{}", failed,
                          rest ? fmt::format(", {} have warnings or could not run", rest) : ""),
              "see the remedy of each above");
}

void run_audit(const Globals& globals, const AuditOptions& options) {
  LocalRunner runner(globals);
  const Ports& ports = runner.ports();
  const auto cluster = asker(options.kubeconfig, ports);
  const auto seen = observe_audit(read_only(ports), cluster);
  const auto report = audit_report(seen, ports.clock.now());
  show(report, options, globals.output);
  judge(report, options.fail_on);
}

}  // namespace

void add_audit(CLI::App& command, Session& session) {
  auto options = std::make_shared<AuditOptions>();
  command.add_flag("--failed", options->failed, "show only failures and warnings");
  command
      .add_option(
          "--fail-on", options->fail_on,
          "exit 1 on failed checks; \"warning\": also on warnings and checks that could not run")
      ->check(CLI::IsMember({"fail", "warning"}));
  add_kubeconfig(command, options->kubeconfig);
  command.add_option("-o,--output", session.globals.output, "table, json or yaml")
      ->check(CLI::IsMember({"table", "text", "json", "yaml"}));
  runs(command, session, [&session, options] { run_audit(session.globals, *options); });
}

}  // namespace kcluster

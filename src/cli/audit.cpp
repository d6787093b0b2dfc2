#include "cli/audit.h"

#include <CLI/App.hpp>

#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "phases/overview/audit.h"
#include "phases/overview/report/audit.h"

namespace kcluster {
namespace {

struct AuditOptions {
  std::string kubeconfig, fail_on;
  bool failed = false, all = false;

  AuditShown in_text() const {
    return all ? AuditShown::all : failed ? AuditShown::failed : AuditShown::failures;
  }
};

void show(const AuditReport& report, const AuditOptions& options, const std::string& output) {
  const auto shown = options.failed ? AuditShown::failed : AuditShown::all;
  if (output == "json" || output == "yaml")
    print_value(to_json(report, shown), output);
  else
    print_text(table(report, options.in_text()));
  std::fflush(stdout);
}

void run_audit(const Globals& globals, const AuditOptions& options) {
  LocalRunner runner(globals);
  const auto report = audit_node(options.kubeconfig, runner.ports());
  show(report, options, globals.output);
  if (!options.fail_on.empty()) require_audit_passed(report, options.fail_on == "warning");
}

}  // namespace

void add_audit(CLI::App& command, Session& session) {
  auto options = std::make_shared<AuditOptions>();
  command.add_flag("--failed", options->failed, "show failures and warnings; default: failures");
  command.add_flag("--all", options->all, "show every check, as JSON and YAML do")
      ->excludes("--failed");
  command
      .add_option(
          "--fail-on", options->fail_on,
          "exit 1 on failed checks; \"warning\": also on warnings and checks that could not run")
      ->check(CLI::IsMember({"fail", "warning"}));
  add_kubeconfig(command, options->kubeconfig);
  const auto machines = add_machines_file(command, {"--failed", "--all", "--fail-on"});
  command.add_option("-o,--output", session.globals.output, "table (default), json or yaml")
      ->check(CLI::IsMember({"table", "text", "json", "yaml"}));
  runs(command, session, [&session, options, machines] {
    if (machines->file.empty()) return run_audit(session.globals, *options);
    audit_machines(session.globals, *machines, options->in_text(), options->fail_on);
  });
}

}  // namespace kcluster

#include "cli/doctor.h"

#include <CLI/App.hpp>
#include <fmt/format.h>

#include "base/attempt.h"
#include "cli/command_log.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "observe/examine.h"
#include "phases/overview/report/doctor.h"
#include "phases/overview/support_bundle.h"

namespace kcluster {
namespace {

struct DoctorOptions {
  std::string bundle;
};

void quote_last_failure(const Files& files, DoctorReport& report) {
  const auto found = attempt([&] { return last_failure(paths::logs, files); });
  if (!found || !*found) return;
  report.failed_log = (*found)->log;
  report.failed_with = (*found)->error;
}

void show(const DoctorReport& report, const std::string& output) {
  if (output == "json" || output == "yaml")
    print_value(to_json(report), output);
  else
    print_text(table(report));
  std::fflush(stdout);
}

void run_doctor(const Globals& globals, const DoctorOptions& options) {
  LocalRunner runner(globals);
  Ports& ports = runner.ports();
  if (!options.bundle.empty()) output_path(options.bundle, support_bundle_output(), ports.files);
  const auto seen = examine(read_only(ports));
  auto report = doctor_report(seen);
  if (report.roots() > 0) quote_last_failure(ports.files, report);
  show(report, globals.output);
  if (!options.bundle.empty()) {
    const auto path = absolute(options.bundle);
    const auto count = save_support_bundle(path, seen, report, ports);
    if (globals.output == "text" || globals.output == "table")
      print_text(fmt::format("\nsupport bundle: {} ({} files, secrets masked)\n", path, count));
  }
  if (const auto roots = report.roots())
    throw Error(fmt::format("{} root cause{} found on {}", roots, roots == 1 ? " was" : "s were",
                            report.node),
                "apply the remedies above, then run kcluster doctor again");
}

}  // namespace

void add_doctor(CLI::App& command, Session& session) {
  auto options = std::make_shared<DoctorOptions>();
  command.add_option("--bundle", options->bundle,
                     "also write a support archive (tar, mode 0600), secrets masked");
  command.add_option("-o,--output", session.globals.output, "table (default), json or yaml")
      ->check(CLI::IsMember({"table", "text", "json", "yaml"}));
  const auto machines = add_machines_file(command);
  runs(command, session, [&session, options, machines] {
    if (!machines->file.empty()) return doctor_on_machines(session.globals, *machines);
    run_doctor(session.globals, *options);
  });
}

}  // namespace kcluster

#include "cli/doctor.h"

#include <CLI/App.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include <future>

#include "base/attempt.h"
#include "cli/command_log.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "diagnosis/suspects.h"
#include "kubernetes/paths.h"
#include "machines/transport/protocol.h"
#include "node/reach.h"
#include "observe/user_kubeconfig.h"
#include "phases/images/own_images.h"
#include "phases/overview/report/doctor.h"
#include "phases/overview/status.h"
#include "phases/overview/support_bundle.h"
#include "phases/repair/compare.h"
#include "status/findings/all.h"
#include "workflow/healthy_record.h"
#include "workflow/history.h"

namespace kcluster {
namespace {

struct DoctorOptions {
  std::string bundle;
};

/// Only a recent failure can be related, and none from before the node was last seen healthy.
void quote_last_failure(const Files& files, DoctorReport& report) {
  if (report.ailments.front().name == kChangedFileCause) return;
  attempt([&] {
    const auto found = last_failure(paths::logs, files);
    const auto stat = found ? files.look(found->log) : std::nullopt;
    const auto record = read_healthy_record(files);
    if (!stat || stat->modified < report.when - std::chrono::hours(1) ||
        (record && stat->modified < record->time))
      return;
    report.failed_log = found->log;
    report.failed_with = found->error;
  });
}

/// The users of a Machines file have their kubeconfig on their own computer.
void examine_user(const Ports& ports, Examination& seen) {
  const bool is_over_ssh = ports.environment(kErrorFileVariable).has_value();
  if (!seen.api.server.empty() && !is_over_ssh && !was_set_up_from_file(ports.files))
    seen.user_kubeconfig = user_kubeconfig_fault(read_only(ports));
  // A person needs a kubeconfig, but a script that watches the exit code may never have had one.
  if (seen.user_kubeconfig && ::isatty(STDOUT_FILENO) != 0)
    seen.user_kubeconfig->weight = Finding::Weight::error;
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
  auto status = std::async(std::launch::async, [&observed = runner.observed()] {
    // The user's own kubeconfig may be for another cluster.
    const auto* own = observed.files.look(paths::admin_conf) ? paths::admin_conf : paths::kubelet_conf;
    return observe_status(own, read_only(observed).patience, {}, observed);
  });
  auto seen = examine_and_compare(ports);
  // Its own record is no change of the node, so the runner is not told of it.
  if (auto own = runner.ports_for_tools(); globals.rootfs == "/") record_if_healthy(seen, own);
  seen.findings = all_findings(status.get(), seen.now);
  examine_user(ports, seen);
  examine_bundled_images(ports, seen);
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
  command.add_option("--to", options->bundle,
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

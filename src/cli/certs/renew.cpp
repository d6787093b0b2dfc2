#include <fmt/format.h>
#include <CLI/App.hpp>

#include <algorithm>

#include "base/error.h"
#include "base/program.h"
#include "cli/certs/command.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "machines/executor/members.h"
#include "node/timer_unit.h"
#include "phases/certs/fleet.h"
#include "phases/certs/recover_node.h"
#include "phases/certs/renewal_timer.h"

namespace kcluster {
namespace {

void change_timer(const Globals& globals, const RenewOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  if (options.install_timer)
    install_renewal_timer(options, options.schedule, ports);
  else
    remove_timer(certs_renew_timer, ports.files, ports.system);
  print_outcome(ports.report, would_change(runner), globals.output);
}

void renew(const Globals& globals, const RenewOptions& options) {
  if (options.install_timer || options.remove_timer) return change_timer(globals, options);
  if (options.names.empty())
    throw Error("no certificate specified", "kcluster certs renew all", Exit::usage);
  check_names(options.phases, row_names(renew_table()));
  const bool as_kubeadm = called_as_kubeadm() && !options.within_days;  // which the timer sets
  auto request = options;
  // what runs below another root is not this machine's
  request.no_restart = options.no_restart || as_kubeadm || globals.rootfs != "/";
  LocalRunner runner(globals);
  if (!request.no_restart && options.names == std::vector<std::string>{"all"} &&
      options.phases.skip.empty() && needs_recovery_first(runner.observed()))
    recover_node({.choice = options.choice}, runner);
  else
    renew_node(request, runner);
  const auto& report = runner.ports().report;
  auto changes = would_change(runner);
  if (runner.dry_run() && !request.no_restart) changes += would_restart(report, options.phases);
  print_outcome(report, changes, globals.output);
}

void add_timer_options(CLI::App& c, RenewOptions& options) {
  auto* install =
      c.add_flag("--install-timer", options.install_timer,
                 "install a systemd timer that renews what expires within 30 days (--within-days)");
  c.add_option("--schedule", options.schedule,
               "timer schedule in systemd.time(7) format; default: daily")
      ->needs(install);
  c.add_flag("--remove-timer", options.remove_timer, "remove the timer")->excludes(install);
}

}  // namespace

std::string would_restart(const Report& report, const Selection& selection) {
  std::string lines;
  for (const auto& result : report.results) {
    if (result.name != "toRestart") continue;
    for (const auto& name : result.value.get<std::vector<std::string>>())
      if (selected(selection, name)) lines += "restart " + name + "\n";
  }
  return lines;
}

void add_certs_renew(CLI::App& certs, Session& session) {
  auto* c = certs.add_subcommand(
      "renew", "renew certificates, then restart the components that use them");
  auto options = std::make_shared<RenewOptions>();
  c->add_option("name", options->names, "\"all\", or names as listed by check-expiration");
  add_certs_choice(*c, options->choice);
  c->add_option("--within-days", options->within_days,
                "only those that expire within N days, or have expired")
      ->check(CLI::Range(0, 36500));
  c->add_flag("--no-restart", options->no_restart, "restart nothing, as kubeadm does");
  add_timer_options(*c, *options);
  c->add_flag("--shorten", options->shorten,
              "use the configured lifetime also where a certificate is valid for longer")
      ->excludes("--install-timer");
  c->add_option("--skip-phases", options->phases.skip, "phases to skip, comma-separated")
      ->delimiter(',')
      ->excludes("--install-timer");
  c->footer(phase_list(renew_table()));
  add_dry_run(*c);
  add_output(*c, session.globals);
  const auto machines = add_changed_machines(*c, {"name", "--within-days", "--shorten"});
  runs(*c, session, [&session, options, machines] {
    if (machines->file.empty()) return renew(session.globals, *options);
    auto words = options->names;
    if (words.empty())
      throw Error("no certificate specified", "kcluster certs renew all -f FILE", Exit::usage);
    if (options->within_days)
      words.push_back(fmt::format("--within-days={}", *options->within_days));
    if (options->shorten) words.emplace_back("--shorten");
    run_upkeep(session.globals, *machines, {.control_planes_only = true},
               std::bind_front(renew_cluster_certificates, words));
  });
}

}  // namespace kcluster

#include <CLI/App.hpp>

#include "cli/machines/commands.h"
#include "cli/reconfigure/command.h"
#include "machines/executor/members.h"
#include "phases/certs/fleet.h"
#include "phases/certs/rotate_ca.h"

namespace kcluster {
namespace {

void add_rotation_flags(CLI::App& command, RotateCaOptions& options) {
  command.add_option("ca", options.parts,
                     "cluster, etcd, front-proxy, sa or all; only needed to begin");
  auto* status = command.add_flag("--status", options.status,
                                  "show the stage and what is next; change nothing");
  auto* rollback = command
                       .add_flag("--rollback", options.rollback,
                                 "return to the old CAs, while they are still trusted")
                       ->excludes(status);
  command
      .add_flag("--compromised", options.compromised,
                "a key has leaked: drop the old CAs at once, with downtime")
      ->excludes(status, rollback);
  command
      .add_option("--from", options.from,
                  "after --compromised: the file from the first control plane")
      ->excludes(status, rollback);
  command.add_flag(
      "--restart-workloads", options.restart_workloads,
      "evict pods that hold the previous CA bundle or token, within their disruption budgets");
  command.add_flag("--ignore-workloads", options.ignore_workloads,
                   "restart only kube-proxy and CoreDNS, and go on although other such pods run");
}

}  // namespace

void add_rotate_ca(CLI::App& certs, Session& session) {
  auto& command = *certs.add_subcommand(
      "rotate-ca",
      "replace CAs or the service account key in stages; each run does this node's next step");
  const auto options = std::make_shared<RotateCaOptions>();
  add_rotation_flags(command, *options);
  add_change_options(command, *options, session.globals);
  const auto machines = add_changed_machines(
      command, {"ca", "--status", "--rollback", "--compromised", "--restart-workloads",
                "--ignore-workloads", "--yes", "--timeout"});
  runs(command, session, [&session, options, machines] {
    if (machines->file.empty()) {
      LocalRunner runner(session.globals);
      rotate_ca(*options, plan_approval(options->yes, session.globals, runner), runner);
      return print_results(runner.ports().report, session.globals.output);
    }
    if (options->status)
      return run_on_control_plane(session.globals, *machines, {"certs", "rotate-ca", "--status"});
    const RotationChoices choices{options->parts,
                                  options->rollback,
                                  options->compromised,
                                  options->restart_workloads,
                                  options->ignore_workloads,
                                  options->timeout};
    run_upkeep(session.globals, *machines, {.yes = options->yes, .rotates_cas = true},
               std::bind_front(rotate_cluster_cas, choices));
  });
}

}  // namespace kcluster

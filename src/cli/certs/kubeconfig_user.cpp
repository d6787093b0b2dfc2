#include <fmt/format.h>

#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/certs/command.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "config/duration.h"
#include "kube/wrong_node.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/remedy_commands.h"
#include "machines/access/fleet_access.h"
#include "machines/access/user_access.h"
#include "machines/access/user_kubeconfig.h"
#include "node/reach.h"
#include "phases/certs/credentials.h"
#include "phases/certs/personal_access.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

/// What a command about access works with.
struct AccessPlace {
  AccessKeeper& keeper;
  const Kubeconfig& admin;
  std::function<Kubeconfig()> for_users;  ///< with a server that others reach
  std::string apply;                      ///< the command, for remedies
  Runner& runner;
};

using AccessWork = std::function<AccessOutcome(const AccessPlace&)>;

Result on_this_node(const Globals& globals, const AccessWork& work) {
  LocalRunner runner(globals);
  auto& ports = runner.dry_run() ? runner.observed() : runner.ports();
  refuse_on_worker(ports.files, Exit::usage, ", or add --file FILE");
  const auto admin = read_kubeconfig(paths::admin_conf, ports.files);
  auto keeper = own_access_keeper(Client(ports.http(endpoint(admin))), ports);
  const auto for_users = [&] {
    auto config = admin;
    if (config.server == api_balancer::url)  // only nodes have it
      config.server = component_probe("kube-apiserver", {}, endpoint(admin), ports.files).endpoint.url;
    return config;
  };
  auto outcome = work({keeper, admin, for_users, remedy_commands::apply, runner});
  if (!runner.dry_run())
    for (const auto& change : outcome.changes) runner.note_change(change);
  return std::move(outcome.result);
}

/// It takes no lock, so that a revocation waits for nobody's upgrade.
Result with_file(const Globals& globals, const MachinesOptions& options, const AccessWork& work) {
  Driver driver(globals, options);
  const auto& file = driver.file;
  auto& ports = driver.runner.observed();
  auto& leader = driver.fleet.at(first_control_plane(driver));
  const auto admin = admin_kubeconfig(leader);
  auto keeper = fleet_access_keeper(file, driver.fleet, leader, ports);
  const auto for_users = [&] { return find_user_access(admin, file, ports).kubeconfig; };
  auto outcome = work({keeper, admin, for_users, file.command("apply"), driver.runner});
  if (!driver.runner.dry_run() && !outcome.changes.empty())
    driver.executor.record_unlocked(outcome.changes);
  return std::move(outcome.result);
}

Result run_access(const Globals& globals, const MachinesOptions& options, const AccessWork& work) {
  return options.file.empty() ? on_this_node(globals, work) : with_file(globals, options, work);
}

Seconds lifetime_of(const std::string& text) {
  if (text.empty()) return kCredentialLifetime;
  const auto lifetime = parse_duration(text);
  if (!lifetime || *lifetime < std::chrono::minutes(1) || *lifetime > std::chrono::years(10))
    throw Error("invalid duration \"" + text + "\" in --validity-period",
                "use one such as 90d, of at most ten years", Exit::usage);
  return std::chrono::floor<Seconds>(*lifetime);
}

void print_listed_user(const Globals& globals, const MachinesOptions& machines,
                       const std::string& name, const std::string& validity) {
  const auto lifetime = lifetime_of(validity);
  print_data(run_access(globals, machines, [&](const AccessPlace& place) {
               return issue_user_kubeconfig(name, lifetime, place.for_users(), place.apply,
                                            place.keeper, place.runner.observed().tell);
             }).words);
}

void print_client(const Globals& globals, const UserOptions& options) {
  if (options.client_name.empty())
    throw Error("no user specified",
                "kcluster kubeconfig user NAME; or as with kubeadm, add --client-name NAME",
                Exit::usage);
  LocalRunner runner(globals);
  print_data(fmt::format("{}\n", user_kubeconfig(options, runner.ports()).reveal()));
  if (!options.token || options.token->empty())
    runner.note_change("issued a certificate of " + options.client_name + ", which cannot be revoked");
}

void add_user(CLI::App& command, Session& session) {
  auto options = std::make_shared<UserOptions>();
  auto name = std::make_shared<std::string>();
  auto* listed = command.add_option("name", *name, "one of the Machines file's `users`");
  command.add_option("--client-name", options->client_name,
                     "instead, any name: it gets no rights, and cannot be revoked");
  command.add_option("--org", options->organizations, "groups of the user, comma-separated")
      ->delimiter(',');
  command.add_option("--token", options->token,
                     "authenticate with this token instead of a certificate");
  command.add_option("--validity-period", options->validity_period,
                     "certificate lifetime; default: 8760h");
  command.add_option("--config", options->config, "kubeadm configuration file");
  listed->excludes("--client-name", "--org", "--token", "--config");
  const auto machines = add_machines_file(command, {"name", "--client-name", "--validity-period"});
  runs(command, session, [&globals = session.globals, options, name, machines] {
    if (name->empty() && (machines->file.empty() || options->client_name.empty()))
      return print_client(globals, *options);
    print_listed_user(globals, *machines, *name + options->client_name, options->validity_period);
  });
}

void add_list(CLI::App& command, Session& session) {
  add_output(command, session.globals);
  const auto machines = add_machines_file(command);
  runs(command, session, [&globals = session.globals, machines] {
    const auto result = run_access(globals, *machines, [](const AccessPlace& place) {
      return AccessOutcome{credentials_result(place.admin, place.keeper)};
    });
    print_results({{result}}, globals.output);
  });
}

void add_revoke(CLI::App& command, Session& session) {
  auto who = std::make_shared<std::vector<std::string>>();
  command.add_option("name", *who, "names or IDs, as `kubeconfig list` shows them")->required();
  add_dry_run(command);
  add_output(command, session.globals);
  const auto machines = add_machines_file(command, {"name", "--dry-run"});
  add_yes(command, *machines);
  runs(command, session, [&globals = session.globals, who, machines] {
    const auto result = run_access(globals, *machines, [&](const AccessPlace& place) {
      return revoke_credentials(*who, place.runner.dry_run(), place.keeper);
    });
    print_results({{result}}, globals.output);
  });
}

}  // namespace

void add_kubeconfig_files(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  add_user(*command.add_subcommand("user", "print a kubeconfig for a user"), session);
  add_list(*command.add_subcommand("list", "show who has access, and until when"), session);
  add_revoke(*command.add_subcommand("revoke", "end a person's access; nothing restarts"), session);
}

}  // namespace kcluster

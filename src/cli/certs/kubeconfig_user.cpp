#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/certs/command.h"
#include "cli/local_runner.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "phases/certs/credentials.h"

namespace kcluster {
namespace {

void print_user(const Globals& globals, const UserOptions& options) {
  if (options.client_name.empty())
    throw Error("--client-name is empty", "specify the user name", Exit::usage);
  LocalRunner runner(globals);
  print_data(fmt::format("{}\n", user_kubeconfig(options, runner.ports()).reveal()));
}

}  // namespace

void add_kubeconfig_files(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  auto* c = command.add_subcommand("user", "print a kubeconfig for a user");
  auto options = std::make_shared<UserOptions>();
  c->add_option("--client-name", options->client_name, "the user's name")->required();
  c->add_option("--org", options->organizations, "groups of the user, comma-separated")
      ->delimiter(',');
  c->add_option("--token", options->token, "authenticate with this token instead of a certificate");
  c->add_option("--validity-period", options->validity_period,
                "certificate lifetime; default: 8760h");
  c->add_option("--config", options->config, "kubeadm configuration file");
  runs(*c, session, [&session, options] { print_user(session.globals, *options); });
}

}  // namespace kcluster

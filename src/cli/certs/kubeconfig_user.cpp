#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/certs/command.h"
#include "cli/local_runner.h"
#include "cli/session.h"
#include "config/duration.h"
#include "phases/certs/kubeconfig.h"
#include "plan/certs/kubeconfigs.h"
#include "plan/endpoint.h"

namespace kcluster {
namespace {

struct UserOptions {
  std::optional<std::string> config, token;
  std::string client_name, validity_period;
  std::vector<std::string> organizations;
};

Duration validity_of(const UserOptions& options, const Tell& sink) {
  const Duration usual = ClusterConfiguration{}.certificate_validity;
  if (options.validity_period.empty()) return usual;
  const auto wanted = parse_duration(options.validity_period);
  if (!wanted || *wanted <= Duration::zero())
    throw Error("invalid duration \"" + options.validity_period + "\" in --validity-period",
                "use one such as 8760h", Exit::usage);
  if (*wanted > usual)
    tell(sink, {Event::Kind::warning, "--validity-period",
                "longer than the usual " + duration_text(usual) +
                    ": a stolen certificate stays valid that long"});
  return *wanted;
}

void print_user(const Globals& globals, const UserOptions& options) {
  if (options.client_name.empty())
    throw Error("--client-name is empty", "specify the user name", Exit::usage);
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  const auto validity = validity_of(options, ports.tell);
  const auto settled = settled_for_files(options.config, ports);
  auto plan = plan_kubeconfigs(settled);
  plan.validity = validity;
  const KubeconfigPlan user{
      "", "", control_plane_url(settled), "", {options.client_name, options.organizations}};
  std::shared_ptr<const Secret> token;
  if (options.token && !options.token->empty())
    token = std::make_shared<const Secret>(*options.token);
  fmt::print("{}\n", kubeconfig_for(plan, user, token, ports.files, ports.clock.now()).reveal());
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

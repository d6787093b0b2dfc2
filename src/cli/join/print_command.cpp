#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/reach.h"
#include "cli/session.h"
#include "config/token_flags.h"
#include "observe/stored_configuration.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/upload_certs.h"
#include "phases/join/invite.h"

namespace kcluster {
namespace {

constexpr const char* kSealedLife = "2h";  // no longer than the certificates lie in the cluster

struct Options {
  std::string kubeconfig;
  std::optional<std::string> ttl, certificate_key;
  bool control_plane = false;
};

// A line without an authority's key would not work; its owner hands out certificates by hand.
void require_files(const UploadCertsPlan& certificates, const Files& files) {
  for (const auto& file : certificates.files)
    if (!file.path.empty() && !files.look(file.path))
      throw Error("there is no " + file.path + " on this node to share with another control plane",
                  "run the command on a control plane that has all CAs and their keys");
}

UploadCertsPlan shared_certificates(const Client& api, const Files& files) {
  Config config;
  config.cluster = stored_configuration(api);
  if (config.cluster.control_plane_endpoint.empty())
    throw Error("the cluster has no control-plane endpoint, which several control planes need",
                "kcluster reconfigure endpoint HOST:PORT");
  auto certificates = plan_upload_certs(config);
  require_files(certificates, files);
  return certificates;
}

std::shared_ptr<const Secret> key_for(const Options& options) {
  if (!options.certificate_key) return std::make_shared<const Secret>(make_certificate_key());
  return std::make_shared<const Secret>(*options.certificate_key);
}

InvitePlan plan(const Options& options, const Client& api, const Files& files) {
  if (options.certificate_key && !options.control_plane)
    throw Error("--certificate-key needs --control-plane",
                "add --control-plane, or remove --certificate-key", Exit::usage);
  TokenFlags flags;
  flags.ttl = options.ttl;
  if (!flags.ttl && options.control_plane) flags.ttl = kSealedLife;
  InvitePlan made{token_wish(flags), std::nullopt, nullptr};
  draw_if_missing(made.token);
  if (!options.control_plane) return made;
  made.certificates = shared_certificates(api, files);
  made.certificate_key = key_for(options);
  return made;
}

Json to_json(const Invitation& invitation) {
  const auto& words = invitation.words;
  Json out = {{"joinCommand", join_command_line(words)},
              {"holdsUntil", invitation.until()},
              {"server", words.server},
              {"token", words.token->reveal()},
              {"tokenExpires", invitation.token_until},
              {"caCertHashes", words.ca_pins},
              {"earlierControlPlaneLinesVoid", invitation.earlier_key_void}};
  if (words.certificate_key) {
    out["certificateKey"] = words.certificate_key->reveal();
    out["certificatesExpire"] = invitation.certificates_until;
  }
  return out;
}

std::string validity(const Invitation& invitation) {
  const auto until = invitation.until();
  std::string text = until.empty() ? "Valid until its token is deleted.\n"
                                   : fmt::format("Valid until {}.\n", until);
  if (invitation.earlier_key_void)
    text +=
        "Earlier control-plane join commands no longer work: the certificate key was "
        "replaced.\nJoin commands for workers are valid as long as their tokens.\n";
  return text;
}

void run_join_command(const Globals& globals, const Options& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  auto cluster = reach(options.kubeconfig, runner, api_patience);
  const auto invitation =
      invite(plan(options, cluster.api, ports.files), ports.files, cluster.api, ports.clock);
  fmt::print("{}", would_change(runner));
  if (globals.output != "text") return print_value(to_json(invitation), globals.output);
  // the line alone goes to stdout, so that it can be piped to the machine that joins
  fmt::print("{}\n", join_command_line(invitation.words));
  std::fflush(stdout);
  fmt::print(stderr, "{}", validity(invitation));
}

}  // namespace

void add_join_command(CLI::App& command, Session& session) {
  auto options = std::make_shared<Options>();
  command.add_flag("--control-plane", options->control_plane,
                   "for a control plane: uploads the certificates, encrypted with a new key");
  command.add_option("--certificate-key", options->certificate_key,
                     "key (64 hex digits) to encrypt them with; default: a new one");
  command.add_option("--ttl", options->ttl,
                     "token lifetime; 0 never expires; default: 24h, for a control plane 2h");
  add_kubeconfig(command, options->kubeconfig);
  add_dry_run(command);
  add_output(command, session.globals);
  runs(command, session, [&session, options] { run_join_command(session.globals, *options); });
}

}  // namespace kcluster

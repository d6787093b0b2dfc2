#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/text.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "phases/join/invite_node.h"

namespace kcluster {
namespace {

Json to_json(const Invitation& invitation) {
  const auto& words = invitation.words;
  Json out = {{"joinCommand", join_command_line(words)},
              {"validUntil", invitation.until()},
              {"server", words.server},
              {"token", words.token->reveal()},
              {"tokenExpires", invitation.token_until},
              {"caCertHashes", words.ca_pins},
              {"certificateKeyReplaced", invitation.earlier_key_void}};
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
  if (invitation.servers.size() > 1)
    text +=
        "It works with the address of any control plane: " + join(invitation.servers, ", ") + "\n";
  if (invitation.earlier_key_void)
    text +=
        "Earlier control-plane join commands no longer work: the certificate key was "
        "replaced.\nJoin commands for workers are valid as long as their tokens.\n";
  return text;
}

void run_join_command(const Globals& globals, const InviteRequest& options) {
  LocalRunner runner(globals);
  const auto invitation = invite_node(options, runner);
  print_text(would_change(runner));
  if (globals.output != "text") return print_value(to_json(invitation), globals.output);
  // the line alone goes to stdout, so that it can be piped to the machine that joins
  print_text(fmt::format("{}\n", join_command_line(invitation.words)));
  std::fflush(stdout);
  print_text(validity(invitation), stderr);
}

}  // namespace

void add_join_command(CLI::App& command, Session& session) {
  auto options = std::make_shared<InviteRequest>();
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

#include <fmt/format.h>
#include <CLI/App.hpp>

#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "phases/init/bootstrap_token.h"
#include "phases/join/token_commands.h"
#include "report/tokens.h"

namespace kcluster {
namespace {

/// What every subcommand takes.
struct TokenOptions {
  std::string kubeconfig;
};

void create(const Globals& globals, const TokenOptions& common, const TokenRequest& options) {
  LocalRunner runner(globals);
  const auto shown = create_tokens(options, common.kubeconfig, runner);
  print_text(fmt::format("{}{}\n", would_change(runner), shown));
}

void print_all(const std::vector<TokenSecret>& tokens, const Globals& globals, Time now) {
  if (globals.output == "text") return print_text(table(tokens, now));
  for (const auto& token : tokens) {
    if (globals.output == "yaml" && &token != &tokens.front()) print_text("---\n");
    print_object(to_json(token), globals);
  }
}

void list(const Globals& globals, const TokenOptions& common) {
  LocalRunner runner(globals);
  print_all(find_tokens(common.kubeconfig, runner), globals, runner.ports().clock.now());
}

void remove(const Globals& globals, const TokenOptions& common,
            const std::vector<std::string>& words) {
  LocalRunner runner(globals);
  delete_tokens(words, common.kubeconfig, runner, [](const std::string& id) {
    print_text(fmt::format("bootstrap token \"{}\" deleted\n", id));
  });
  print_text(would_change(runner));
}

using Common = std::shared_ptr<TokenOptions>;

void add_create(CLI::App& token, Session& session, const Common& common) {
  auto* c = token.add_subcommand("create", "create a bootstrap token");
  auto options = std::make_shared<TokenRequest>();
  auto& f = options->flags;
  c->add_option("token", f.token, "token to create; default: a random one");
  c->add_option("--config", f.config, "kubeadm configuration file with bootstrapTokens");
  c->add_option("--ttl", f.ttl, "token lifetime (default 24h0m0s); 0 never expires");
  c->add_option("--usages", f.usages, "usages: signing, authentication, comma-separated")
      ->delimiter(',');
  c->add_option("--groups", f.groups, "groups that the token authenticates as, comma-separated")
      ->delimiter(',');
  c->add_option("--description", f.description, "description of the token");
  c->add_flag("--print-join-command", options->print_join_command, "print the join command");
  c->add_option(
      "--certificate-key", f.certificate_key,
      "with --print-join-command: key of the uploaded certificates, to join as a control plane");
  runs(*c, session, [&session, common, options] { create(session.globals, *common, *options); });
}

void add_list(CLI::App& token, Session& session, const Common& common) {
  auto* c = token.add_subcommand("list", "list bootstrap tokens");
  add_object_output(*c, session.globals);
  runs(*c, session, [&session, common] { list(session.globals, *common); });
}

void add_delete(CLI::App& token, Session& session, const Common& common) {
  auto* c = token.add_subcommand("delete", "delete bootstrap tokens");
  auto words = std::make_shared<std::vector<std::string>>();
  c->add_option("token", *words, "tokens or their IDs")->required();
  runs(*c, session, [&session, common, words] { remove(session.globals, *common, *words); });
}

void add_generate(CLI::App& token, Session& session) {
  auto* c = token.add_subcommand("generate", "print a random token without creating it");
  runs(*c, session, [] { print_text(fmt::format("{}\n", make_token().bearer()->reveal())); });
}

}  // namespace

void add_token(CLI::App& command, Session& session) {
  auto common = std::make_shared<TokenOptions>();
  command.require_subcommand(1);
  add_kubeconfig(command, common->kubeconfig);
  add_dry_run(command);
  add_create(command, session, common);
  add_list(command, session, common);
  add_delete(command, session, common);
  add_generate(command, session);
}

}  // namespace kcluster

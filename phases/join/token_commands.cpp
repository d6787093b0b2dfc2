#include "phases/join/token_commands.h"

#include <algorithm>

#include "base/error.h"
#include "kube/join_command.h"
#include "kube/tokens.h"
#include "node/endpoint/api_balancer.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "phases/init/bootstrap_token.h"

namespace kcluster {
namespace {

void check_create(const TokenRequest& options) {
  refuse_beside_file(options.flags);
  if (options.flags.certificate_key && !options.print_join_command)
    throw Error("--certificate-key needs --print-join-command",
                "add --print-join-command, or remove --certificate-key", Exit::usage);
}

std::vector<BootstrapToken> wished(const TokenRequest& options, const Ports& ports) {
  if (!options.flags.config) return {token_wish(options.flags)};
  InitFlags flags;
  flags.config = options.flags.config;
  auto tokens = read_wishes(flags, ports).init.bootstrap_tokens;
  if (tokens.empty()) tokens.emplace_back();
  return tokens;
}

std::string words_for(const TokenSecret& token, const TokenRequest& options, const Reached& cluster,
                      const Files& files) {
  auto whole = token.bearer();
  if (!options.print_join_command) return whole->reveal();
  const JoinWords words{url_for_outsiders(cluster.config.server, cluster.api, files), whole,
                        pins_of(cluster.config.authorities, cluster.path.string())};
  const auto key = std::make_shared<const Secret>(options.flags.certificate_key.value_or(""));
  return join_command_line(key->empty() ? words : words.for_control_plane(key));
}

std::string id_of(const std::string& word) {
  if (const auto token = Token::parse(word)) return token->id;
  if (is_token_id(word)) return word;
  // the word is not repeated: it may be a token with one wrong letter
  throw Error("the argument is neither a token ([a-z0-9]{6}.[a-z0-9]{16}) nor a token ID",
              "kcluster token list", Exit::usage);
}

}  // namespace

std::string create_tokens(const TokenRequest& request, const std::string& kubeconfig,
                          Runner& runner) {
  check_create(request);
  auto tokens = wished(request, runner.ports());
  auto cluster = reach(kubeconfig, runner, api_patience);
  std::vector<TokenSecret> made;
  for (auto& token : tokens) {
    draw_if_missing(token);
    made.push_back(token_of(token, runner.ports().clock.now()));
  }
  auto shown = words_for(made.front(), request, cluster, runner.ports().files);
  for (const auto& token : made) create_token(token, cluster.api);
  return shown;
}

std::vector<TokenSecret> find_tokens(const std::string& kubeconfig, Runner& runner) {
  auto found = list_tokens(reach(kubeconfig, runner).api);
  for (const auto& fault : found.faults)
    tell(runner.ports().tell, {Event::Kind::warning, "token list", fault});
  return std::move(found.tokens);
}

void delete_tokens(const std::vector<std::string>& words, const std::string& kubeconfig,
                   Runner& runner, const std::function<void(const std::string&)>& deleted) {
  std::vector<std::string> ids;
  std::ranges::transform(words, std::back_inserter(ids), id_of);
  auto cluster = reach(kubeconfig, runner);
  for (const auto& id : ids) {
    delete_token(id, cluster.api);
    if (!runner.dry_run()) deleted(id);
  }
}

}  // namespace kcluster

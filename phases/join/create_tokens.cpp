#include "phases/join/create_tokens.h"

#include "base/error.h"
#include "kube/join_command.h"
#include "kube/tokens.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/prepare.h"
#include "phases/reach.h"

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

std::string words_for(const TokenSecret& token, const TokenRequest& options,
                      const Reached& cluster) {
  auto whole = token.bearer();
  if (!options.print_join_command) return whole->reveal();
  const JoinWords words{cluster.config.server, whole,
                        pins_of(cluster.config.authorities, cluster.path.string())};
  const auto key = std::make_shared<const Secret>(options.flags.certificate_key.value_or(""));
  return join_command_line(key->empty() ? words : words.for_control_plane(key));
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
  auto shown = words_for(made.front(), request, cluster);
  for (const auto& token : made) create_token(token, cluster.api);
  return shown;
}

}  // namespace kcluster

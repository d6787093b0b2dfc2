#pragma once
#include <functional>
#include <string>
#include <vector>

#include "config/token_flags.h"
#include "kube/bootstrap_token.h"
#include "workflow/runner.h"

namespace kcluster {

struct TokenRequest {
  TokenFlags flags;
  bool print_join_command = false;
};

/// Creates the token, or those of the configuration file. Returns the first one, or its join
/// command.
std::string create_tokens(const TokenRequest& request, const std::string& kubeconfig,
                          Runner& runner);

/// The cluster's bootstrap tokens. A Secret that is not a valid one is told as a warning.
std::vector<TokenSecret> find_tokens(const std::string& kubeconfig, Runner& runner);

/// Each word is a token or its ID, and all are checked first. `deleted` gets each ID that is gone.
void delete_tokens(const std::vector<std::string>& words, const std::string& kubeconfig,
                   Runner& runner, const std::function<void(const std::string&)>& deleted);

}  // namespace kcluster

#pragma once
#include <string>

#include "config/token_flags.h"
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

}  // namespace kcluster

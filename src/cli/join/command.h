#pragma once
#include "cli/session.h"
#include "phases/join/prepare.h"

namespace kcluster {

/// kubeadm join's argument and flags, under the same names.
void add_join_flags(CLI::App& command, JoinOptions& options);
/// By what a cluster that is found with a token is known: its authority's public key, or nothing.
void add_authority_flags(CLI::App& command, JoinFlags& flags);

}  // namespace kcluster

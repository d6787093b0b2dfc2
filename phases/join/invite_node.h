#pragma once
#include <optional>
#include <string>

#include "phases/join/invite.h"
#include "workflow/runner.h"

namespace kcluster {

struct InviteRequest {
  std::string kubeconfig;
  std::optional<std::string> ttl, certificate_key;
  bool control_plane = false;
};

/// `kcluster join-command`: creates a token, and for a control plane uploads the certificates.
Invitation invite_node(const InviteRequest& request, Runner& runner);

}  // namespace kcluster

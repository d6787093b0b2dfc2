#pragma once
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/secret.h"
#include "kubernetes/paths.h"
#include "ports/ports.h"

namespace kcluster {

struct CsrOptions {
  std::optional<std::string> config;
  std::string cert_dir, kubeconfig_dir = paths::kubernetes;
};

struct UserOptions {
  std::optional<std::string> config, token;
  std::string client_name, validity_period;
  std::vector<std::string> organizations;
};

struct GeneratedRequests {
  std::string directory;
  std::vector<std::string> names;
};

/// Writes keys and signing requests for an external CA: those of the certificates, then those of
/// the kubeconfigs.
std::pair<GeneratedRequests, GeneratedRequests> generate_requests(const CsrOptions& options,
                                                                  Ports& ports);

/// A kubeconfig for another user, with a token or a certificate of the cluster's CA.
Secret user_kubeconfig(const UserOptions& options, Ports& ports);

}  // namespace kcluster

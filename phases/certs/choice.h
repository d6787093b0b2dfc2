#pragma once
#include <optional>
#include <string>

#include "kubernetes/paths.h"
#include "plan/certs/renewal.h"
#include "workflow/runner.h"

namespace kcluster {

/// Where commands about this node's certificates learn of them.
struct CertsChoice {
  std::optional<std::string> config;  ///< a kubeadm configuration file
  std::string cert_dir;               ///< instead of certificatesDir; empty: not given
  std::string kubeconfig = paths::admin_conf;
};
/// By the configuration file, else by what the cluster keeps, else (told as a warning) by kubeadm's
/// defaults: certificates can be looked at and renewed when no API server runs.
RenewalPlan renewal_plan(const CertsChoice& choice, Runner& runner);

}  // namespace kcluster

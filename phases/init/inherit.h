#pragma once
#include <optional>
#include <string>

#include "config/types.h"
#include "ports/ports.h"

namespace kcluster {

/// The configuration that a phase of init starts from when it runs without --config on a control
/// plane that has been running. Remedies tell people to run such phases, and with defaults they
/// would replace the cluster's settings. It is the stored one, read from the API server or from
/// etcd, or else rebuilt from this node's files. nullopt: the phase uses defaults, as kubeadm's do.
std::optional<Config> inherited_configuration(const std::string& phase, const Ports& ports);

/// Whether this node has run pods, and has a control plane's manifest or kubeconfig.
bool has_run_as_control_plane(const Files& files);

}  // namespace kcluster

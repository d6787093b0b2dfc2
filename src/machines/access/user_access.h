#pragma once
#include <map>
#include <string>

#include "config/machines.h"
#include "kube/kubeconfig.h"
#include "ports/ports.h"

namespace kcluster {

/// How the machine that runs a command with -f reaches the API.
struct UserAccess {
  Kubeconfig kubeconfig;
  /// By node, where the user has no address that serves all control planes.
  std::map<std::string, Kubeconfig> control_planes = {};
  std::string warning = {};  ///< if no address responds
};

/// admin.conf may name the API balancer, which only nodes have, or an address behind NAT. Then each
/// control plane is tried at its own address and at its ssh host.
UserAccess find_user_access(const Kubeconfig& admin, const MachinesFile& file, const Ports& here);

}  // namespace kcluster

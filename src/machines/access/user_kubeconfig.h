#pragma once
#include <map>
#include <string>

#include "config/machines.h"
#include "kube/kubeconfig.h"
#include "machines/executor/fleet.h"
#include "machines/transport/remote.h"
#include "ports/ports.h"

namespace kcluster {

/// That control plane's admin.conf.
Kubeconfig admin_kubeconfig(Remote& leader);

/// `chosen` is the file of --kubeconfig; "": those that kubectl uses.

/// Throws Error (exit usage) if it is not a kubeconfig.
void check_user_kubeconfig(const std::string& chosen, const Ports& ports);

/// By file of the user's, when the first administrator's certificate for the cluster with that CA
/// expires.
std::map<Path, Time> saved_admin_certificates(const std::string& ca, const MachinesFile& file,
                                              const Ports& ports);

struct SavedKubeconfig {
  Result result;
  std::string change = {};  ///< for the history, if a credential was issued
};

/// Adds the cluster of that control plane with the user's own credential, or brings its entry up to
/// date.
SavedKubeconfig save_kubeconfig(const std::string& chosen, const MachinesFile& file, Fleet& fleet,
                                Remote& leader, Ports& ports);

}  // namespace kcluster

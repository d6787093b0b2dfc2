#pragma once
#include <string>

#include "config/machines.h"
#include "kube/kubeconfig.h"
#include "machines/transport/remote.h"
#include "ports/ports.h"

namespace kcluster {

/// That control plane's admin.conf.
Kubeconfig admin_kubeconfig(Remote& leader);

/// `chosen` is the file of --kubeconfig; "": those that kubectl uses.

/// Throws Error (exit usage) if it is not a kubeconfig.
void check_user_kubeconfig(const std::string& chosen, const Ports& ports);

/// Adds the cluster of that control plane, or brings its entry up to date.
Result save_kubeconfig(const std::string& chosen, const MachinesFile& file, Remote& leader,
                       Ports& ports);

}  // namespace kcluster

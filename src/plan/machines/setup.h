#pragma once
#include <string>
#include <vector>

#include "config/machines.h"

namespace kcluster {

/// The command that sets up "containerd", "cri-o", "kubelet", "keepalived", "haproxy", "skopeo" or
/// "libcurl4" on a machine that has the set-up scripts in `directory`.
std::vector<std::string> setup_command(const MachinesFile& file, const std::string& package,
                                       const std::string& directory);

/// The command that installs those of the key `packages`. It removes no other package for them.
std::vector<std::string> install_command(const std::vector<std::string>& packages,
                                         const std::string& directory);

/// The package of setup_command() as a request to scripts/node/bundle-packages.sh.
std::string package_request(const MachinesFile& file, const std::string& package);

/// The file with another kubernetesVersion; "": its own.
MachinesFile with_version(MachinesFile file, const std::string& version);

}  // namespace kcluster

#pragma once
#include <string>

#include "ports/ports.h"

/// Another minor version of CRI-O on this node, by way of upgrade-runtime.sh. `minor` is "1.36".
namespace kcluster {

/// Whether that script was interrupted.
bool has_open_runtime_upgrade(const Files& files);

/// Throws Error (exit usage) for an invalid version, or if the node has another runtime.
bool is_crio_due(const std::string& minor, const std::string& cri_socket, const Ports& ports);

/// Also refuses what the installation would refuse.
void download_crio(const std::string& minor, Ports& ports);

/// The kubelet and all pods must be stopped. After a failure the previous CRI-O runs again.
void install_crio(const std::string& minor, Ports& ports);

}  // namespace kcluster

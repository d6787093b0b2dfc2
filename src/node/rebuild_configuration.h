#pragma once
#include "config/types.h"
#include "host/files.h"

/// What a control plane's own files say of its configuration, for when kubeadm-config is out of
/// reach. A manifest that is missing or cannot be read says nothing.
namespace kcluster {

/// Sets the node's name, its API server's address and port, and the version that it runs.
void read_node_settings(const Files& files, Config& config);

/// Sets the networks, the cluster's name, its endpoint, the certificates directory and where etcd
/// is. Extra flags and volumes are left to adopted().
void read_cluster_settings(const Files& files, Config& config);

}  // namespace kcluster

#pragma once
#include <string>

#include "config/machines.h"
#include "kube/client.h"
#include "ports/ports.h"

namespace kcluster {

/// The cluster of this control plane, as a file for `kcluster apply`. It describes what runs, and
/// its first comments say where the stored configuration disagrees.
std::string describe_own_cluster(Ports& ports);

/// Stores the keys of the file that the cluster itself does not show, as the user wrote them.
void save_setup_keys(const MachinesFile& file, Client& api);
/// What only those know who may read the Secret with these keys: its random UID.
Secret setup_checksum_key(const Client& api);

}  // namespace kcluster

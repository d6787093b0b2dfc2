#pragma once
#include <string>
#include <vector>

#include "config/machines.h"
#include "kube/client.h"
#include "machines/remote.h"
#include "plan/machines/addons.h"
#include "ports/ports.h"

namespace kcluster {

/// Reads or downloads what the file's add-ons consist of. Throws Error for what cannot be had.
std::vector<ListedAddon> read_addons(const MachinesFile& file, const Ports& here);

/// They are Secrets in kube-system, because they have the digests of Secrets.
AddonRecords read_addon_records(const Client& api);

/// Applies it and waits until it is ready. Throws Error, which names a failing pod; what was
/// applied stays, and the add-on is due again.
void apply_addon(const ListedAddon& addon, const MachinesFile& file, const std::string& leader_name,
                 Remote& leader, Ports& here);

/// Deletes the objects that it has dropped; of one that has left the file, all that may be pruned.
/// An object that another add-on or `others` has stays. So does one that owns a volume claim; the
/// result has a sentence for each of those.
std::vector<std::string> prune_addon(const std::string& name, const MachinesFile& file,
                                     const std::vector<NetworkManifest>& others, Client& api);

}  // namespace kcluster

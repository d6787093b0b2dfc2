#pragma once
#include <vector>

#include "config/machines.h"
#include "plan/machines/addons.h"
#include "ports/ports.h"

namespace kcluster {

/// Reads or downloads what the file's add-ons consist of, and has the user's kubectl build a
/// kustomization. Throws Error for what cannot be had.
std::vector<ListedAddon> read_addons(const MachinesFile& file, const Ports& here);

}  // namespace kcluster

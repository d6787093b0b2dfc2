#pragma once
#include <string>
#include <vector>

#include "bundle/site.h"
#include "config/machines.h"
#include "phases/offline/download_cache.h"

namespace kcluster {

/// The keyring that the system's distribution signs its packages with: the one beside the file, or
/// else this computer's. Throws Error (exit usage) if there is neither.
Path distribution_keyring(const std::string& system, const MachinesFile& file, const Files& files);

/// Has apt choose all that the requests (package_request()) need on that system, and downloads it.
/// Throws Error.
BundledSystem fetch_packages(const std::string& system, const std::vector<std::string>& requests,
                             const MachinesFile& file, Ports& ports, DownloadCache& cache);

}  // namespace kcluster

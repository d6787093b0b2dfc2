#pragma once
#include <set>
#include <string>

#include "bundle/site.h"
#include "config/machines.h"
#include "phases/offline/download_cache.h"

namespace kcluster {

/// Adds the manifests and charts that the pod network and the add-ons download, for clusters of
/// those versions. Returns the images that their objects name, local files' included. Throws Error.
std::set<std::string> fetch_workloads(const MachinesFile& file, const std::set<Version>& versions,
                                      Ports& ports, DownloadCache& cache, SiteContents& contents);

}  // namespace kcluster

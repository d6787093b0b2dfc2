#pragma once
#include <set>
#include <string>
#include <vector>

#include "bundle/site.h"
#include "config/machines.h"
#include "phases/offline/download_cache.h"

namespace kcluster {

/// Downloads the images for each architecture, through the file's mirrors and with its logins, and
/// adds them to the contents. Returns what has failed.
std::vector<Finding> fetch_images(const std::vector<std::string>& names,
                                  const std::set<std::string>& architectures,
                                  const MachinesFile& file, const Ports& ports,
                                  DownloadCache& cache, SiteContents& contents);

}  // namespace kcluster

#pragma once
#include <set>
#include <string>

#include "bundle/site.h"
#include "phases/offline/download_cache.h"

namespace kcluster {

/// Adds the images in a file of `docker save`, `podman save`, `ctr images export` or skopeo to the
/// cache and the contents, and returns their names. Throws Error.
std::set<std::string> add_image_archive(const std::string& path,
                                        const std::set<std::string>& architectures, Files& files,
                                        const DownloadCache& cache, SiteContents& contents);

}  // namespace kcluster

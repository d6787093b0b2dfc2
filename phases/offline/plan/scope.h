#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "config/machines.h"

namespace kcluster {

/// What the flags of `bundle create` add to its file.
struct BundleExtras {
  std::vector<std::string> from;  ///< Kubernetes versions that run now
  std::vector<std::string> systems, runtimes, images;
};

/// What a bundle for a file has to hold, as far as that is known without a download.
struct BundleScope {
  std::set<Version> versions;  ///< of Kubernetes; the last is the file's
  std::set<std::string> systems, architectures;
  /// By its stored name, the newest version that consists of an image; "" for a workload's.
  std::map<std::string, std::string> images;
  std::vector<std::string> packages;  ///< as package_request()
  /// The values of --image: names as they are stored, and files.
  std::set<std::string> extra_images, archives;
};

/// `own_system` counts if nobody names one. Throws Error (exit usage).
BundleScope plan_bundle_scope(const MachinesFile& file, const BundleExtras& extras,
                              const std::string& own_system);

}  // namespace kcluster

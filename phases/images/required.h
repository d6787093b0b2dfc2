#pragma once
#include <string>
#include <vector>

#include "config/flags.h"
#include "ports/ports.h"

namespace kcluster {

/// The images of the cluster that init would create with these flags.
std::vector<std::string> required_images(const InitFlags& flags, const Ports& ports);

/// Pulls them and the runtime's sandbox image, also those that are present: a tag may have moved.
/// If `only` names images, it pulls those instead. Returns their names. Throws Error with a finding
/// for each one that failed.
std::vector<std::string> pull_required_images(const InitFlags& flags,
                                              const std::vector<std::string>& only, Ports& ports);

}  // namespace kcluster

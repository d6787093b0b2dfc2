#pragma once
#include <map>
#include <set>
#include <string>

#include "diagnosis/examination.h"
#include "ports/ports.h"

/// The images that a node needs for itself, by their stored names.
namespace kcluster {

/// By the name of each container in a static pod's manifest; empty if that cannot be read.
std::map<std::string, std::string> manifest_images(const std::string& manifest);
/// The same of all its manifests.
std::multimap<std::string, std::string> static_pod_images(const Files& files);

/// Notes whether the node has its images from a bundle, and whether it has lost its sandbox image.
void examine_bundled_images(Ports& ports, Examination& seen);

}  // namespace kcluster

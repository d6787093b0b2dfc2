#pragma once
#include <string>
#include <vector>

#include "base/json.h"

namespace kcluster {

struct PodImage {
  std::string name;       ///< as the runtime stores it
  bool is_always_pulled;  ///< by its imagePullPolicy, or by that policy's default
};

/// Those of every list of containers in the object, so also of a custom resource's pod template.
std::vector<PodImage> pod_images(const Json& object);

/// For a cluster without a registry.
std::string always_pulled_warning(const Json& object, const PodImage& image);

}  // namespace kcluster

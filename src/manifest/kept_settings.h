#pragma once
#include <string>
#include <vector>

#include "base/json.h"

namespace kcluster {

/// An object of an addon in all forms that decide about its next one.
struct AddonVersions {
  /// As each version of kubeadm writes it. Any of them may have written the live one.
  std::vector<Json> former;
  Json live;
  Json made;     ///< for the new version
  Json patched;  ///< the same with the user's patches, which count more than what is live
};

struct KeptSettings {
  Json object;
  /// Where the live one was changed, without values, which may be secret: "resources.limits.cpu".
  std::vector<std::string> kept;
};

/// Pure. The new object with all that was added to the live one, changed in it or removed from it.
KeptSettings keep_settings(const AddonVersions& versions);

}  // namespace kcluster

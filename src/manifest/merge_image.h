#pragma once
#include <optional>
#include <string>

#include "plan/pods/manual_changes.h"

namespace kcluster {

/// "registry.k8s.io/etcd:3.6.8-0" each.
struct ImageVersions {
  std::string live, next;
  std::string plain;  ///< `next` from Kubernetes' own repository
};

struct ImageChoices {
  bool reset = false;                  ///< --reset-manual-changes
  bool applies_configuration = false;  ///< see PodsHere
  bool is_downgrade = false;           ///< the user has forced an older Kubernetes
};

struct MergedImage {
  std::string image;
  std::optional<ManualChange> change;  ///< nullopt: nobody has chosen anything
};

/// The tag moves with the version, and a repository that somebody chose stays. A tag that is newer
/// than the target's stays too, and so does one of CoreDNS that is no version.
MergedImage merge_image(const std::string& component, const ImageVersions& images,
                        const ImageChoices& choices);

}  // namespace kcluster

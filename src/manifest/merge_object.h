#pragma once
#include <string>
#include <vector>

#include "base/json.h"
#include "manifest/merge_image.h"

namespace kcluster {

/// An object of the cluster in all forms that decide about its next one.
struct ObjectVersions {
  Json before, after;  ///< as rendered for the old version and for the new one
  Json patched;        ///< `after` with the user's patches, which count more than what is live
  Json live;
  ImageChoices images = {};
  std::string plain_image = {};  ///< see ImageVersions
};

struct MergedObject {
  Json object;
  /// Where the live one was changed, without values, which may be secret: "resources.limits.cpu".
  std::vector<std::string> kept;
  /// Where that meets the new version's changes, and what cannot be kept.
  std::vector<ManualChange> notable;
};

/// Pure. The live object with the new version's changes (manifest/merge.h). `component`: of a
/// workload, the name of its own container.
MergedObject merge_object(const std::string& component, ObjectVersions versions);

/// The same for a ConfigMap that has a component's configuration as YAML under `key`; `before` and
/// `after` are such documents. One that nobody has changed stays marked as generated.
MergedObject merge_config_map(const std::string& component, const std::string& key,
                              const ObjectVersions& versions);

}  // namespace kcluster

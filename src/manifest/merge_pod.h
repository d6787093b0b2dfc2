#pragma once
#include <span>
#include <string>
#include <vector>

#include "base/json.h"
#include "plan/pods/here.h"
#include "plan/pods/manual_changes.h"

namespace kcluster {

/// The manifest of one component in all forms that decide about the new one; each a pod_form().
struct PodVersions {
  Json configured;  ///< as generated for the version that runs, by the configuration
  Json plain;       ///< the same without what the configuration adds to the defaults
  Json here;        ///< on the node
  Json next;        ///< as generated for the target, with this command's patches
  Json unpatched;   ///< the same without them
};

/// Who writes it. A join makes etcd's member anew; init is given the configuration, so only data
/// stay where they are.
enum class PodWriter { upgrade, join, init };

struct MergeChoices {
  PodWriter writer = PodWriter::upgrade;
  bool reset = false;                 ///< back to the configuration, but for what is never changed
  bool known = true;                  ///< see PodsHere
  unsigned minor = 0;                 ///< of the target; for etcd, of etcd's
  bool applies_configuration = true;  ///< see PodsHere
  bool is_downgrade = false;
};

struct MergedPod {
  Json pod;
  std::vector<ManualChange> changes;  ///< kept and not kept
};

/// `here` with the difference between `configured` and `next` (manifest/merge.h), as the table of
/// plan/pods/manual_changes.h rules. A volume in which a flag of the rule `data` names a file or
/// folder has that flag's rule. A value that this command's patches set wins over one in the
/// manifest.
MergedPod merge_pod(const std::string& component, const PodVersions& pods,
                    const MergeChoices& choices);

/// The same from plans; without a manifest here it is patched_pod(). `version`: the target's.
MergedPod merged_pod(const StaticPodPlan& next, std::span<const PatchFile> patches,
                     const PodsHere& here, const std::string& version);

/// Over a manifest that lies there when init or join writes one; `text`: of it.
Json rewritten_pod(const StaticPodPlan& next, std::span<const PatchFile> patches,
                   const std::string& text, PodWriter writer);

}  // namespace kcluster

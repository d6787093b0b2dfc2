#pragma once
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "workloads/impact.h"

namespace kcluster {

/// For a cluster that cannot pull images.
struct ImageSupply {
  using Images = std::set<std::string>;
  /// Those of them that the Node neither has nor will get.
  std::function<Images(const Json& node, const Images& images)> lacking;
  std::function<std::string(const Images& images)> remedy;
};

/// A pod that is terminating has the period that its deletion gave it.
Seconds grace_period(const Json& pod);

/// As in Placement.
std::map<std::string, Json> volume_terms(const Client& api);

/// forecast_impact() for the live cluster, with an error for each evicted workload whose new pods
/// the API server would refuse, or could lack an image. It only reads, and sends dry runs.
std::vector<Finding> survey_impact(const std::vector<PlannedDrain>& drains, Client& api,
                                   const ImageSupply* supply = nullptr);

/// empty_dir_losses() for the live cluster. It only lists the pods of those nodes, as a kubelet
/// may.
std::vector<Finding> survey_empty_dirs(const std::vector<PlannedDrain>& drains, const Client& api);

/// survey_impact()'s error for a workload whose pods an update replaces; nullopt: they are
/// admitted.
std::optional<Finding> refused_update(const WorkloadId& workload, Client& api);

}  // namespace kcluster

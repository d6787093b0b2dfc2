#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "base/json.h"

/// What a new KubeletConfiguration means for the pods of its node.
namespace kcluster {

/// Of the text of a kubelet's config.yaml; empty if that is no YAML object.
Json kubelet_settings_in(const std::string& text);

/// An error if the pods would no longer fit: a kubelet that starts kills such pods, whatever their
/// disruption budgets say.
std::optional<Finding> pushed_out_pods(const Json& before, const Json& after, const Json& node,
                                       const std::vector<Json>& pods);

/// The files in the kubelet's directory with which it would refuse to start. They say which CPUs
/// and memory the running pods have, so the node should be drained before they are removed.
std::vector<std::string> outdated_checkpoints(const Json& before, const Json& after);

}  // namespace kcluster

#pragma once
#include "kube/client.h"
#include "phases/reconfigure/plan/change.h"

/// Which nodes still have to follow a change of the settings. Such a Node has an annotation that
/// names the settings it runs with, which ConfigMap kube-system/kcluster-settings keeps. A node
/// without it, such as one that joins later, is up to date.
namespace kcluster {

inline constexpr const char* kBehindPointer = "/metadata/annotations/kcluster~1previous-settings";

/// The settings that this Node runs with; `stored` unless it is behind.
Json settings_on(const Json& node, const Json& stored, const Client& api);

/// Marks the other nodes that the change affects, and unmarks those it brings up to date.
void mark_followers(const NodeChange& change, Client& api);

}  // namespace kcluster

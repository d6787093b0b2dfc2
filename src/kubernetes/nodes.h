#pragma once
#include "base/json_in.h"
#include "kubernetes/names.h"

namespace kcluster {

/// By its label, which no kubelet can set.
inline bool is_control_plane_node(const Json& node) {
  return value_in(node, "/metadata/labels").contains(names::control_plane_label);
}

inline constexpr const char* kUnmanagedLabel = "kcluster.dev/unmanaged";

/// A worker that somebody else upgrades and removes, unless it is in the Machines file.
inline bool has_unmanaged_label(const Json& node) {
  const auto& labels = value_in(node, "/metadata/labels");
  return !is_control_plane_node(node) && labels.contains(kUnmanagedLabel) &&
         labels[kUnmanagedLabel] == "true";
}

}  // namespace kcluster

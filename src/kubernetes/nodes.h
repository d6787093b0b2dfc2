#pragma once
#include "base/json_in.h"
#include "kubernetes/names.h"

namespace kcluster {

/// By its label, which no kubelet can set.
inline bool is_control_plane_node(const Json& node) {
  return value_in(node, "/metadata/labels").contains(names::control_plane_label);
}

}  // namespace kcluster

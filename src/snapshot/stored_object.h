#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.h"

/// Kubernetes objects as API servers store them in etcd: "k8s\0", then a runtime.Unknown in
/// protobuf (k8s.io/apimachinery/pkg/runtime/generated.proto).
namespace kcluster {

/// Its metadata.uid, for which the first bytes of the value are enough; "" if it is encrypted.
std::string stored_uid(std::string_view value);

/// Of its metadata. Both are false if it is encrypted.
struct StoredMarks {
  bool is_terminating = false, has_owner = false;
};
/// Also for a custom resource, which is stored as JSON.
StoredMarks stored_marks(std::string_view value);

/// A Lease's spec.renewTime, in seconds since 1970; 0 if it has none.
std::int64_t stored_renewal_time(std::string_view value);

/// What a ConfigMap has under that key of its data.
std::optional<std::string> stored_config_map_data(std::string_view value, std::string_view key);

/// A Node as the API would show it, with only its labels, annotations, taints, cordon, pod ranges
/// and addresses. Null if it is encrypted.
Json stored_node(std::string_view value);

/// As its containers name them; none for the mirror of a static pod.
std::vector<std::string> stored_pod_images(std::string_view value);

/// A Pod's status.podIP; "" if it has none.
std::string stored_pod_address(std::string_view value);

}  // namespace kcluster

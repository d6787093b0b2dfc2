#include "kubernetes/api_references.h"

#include <span>

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

/// Paths below the pod's spec. A * stands for each item of a list, or each value of a mapping.
constexpr const char* kOfPod[] = {"serviceAccountName",
                                  "serviceAccount",
                                  "imagePullSecrets.*.name",
                                  "resourceClaims.*",
                                  "volumes.*.configMap",
                                  "volumes.*.secret",
                                  "volumes.*.persistentVolumeClaim",
                                  "volumes.*.ephemeral",
                                  "volumes.*.csi",
                                  "volumes.*.glusterfs",
                                  "volumes.*.azureFile",
                                  "volumes.*.*.secretRef",
                                  "volumes.*.projected.sources.*.configMap",
                                  "volumes.*.projected.sources.*.secret",
                                  "volumes.*.projected.sources.*.serviceAccountToken",
                                  "volumes.*.projected.sources.*.clusterTrustBundle",
                                  "volumes.*.projected.sources.*.podCertificate"};
constexpr const char* kOfContainer[] = {"env.*.valueFrom.configMapKeyRef",
                                        "env.*.valueFrom.secretKeyRef", "envFrom.*.configMapRef",
                                        "envFrom.*.secretRef"};

bool has_field(const Json& value, std::span<const std::string> path) {
  if (path.empty()) return value.is_string() ? !string_in(value, "").empty() : !value.is_null();
  if (path.front() != "*") return has_field(value_in(value, "/" + path.front()), path.subspan(1));
  if (value.is_structured())
    for (const auto& each : value)
      if (has_field(each, path.subspan(1))) return true;
  return false;
}

}  // namespace

std::string api_reference_in(const Json& pod) {
  std::vector<std::string> fields(std::begin(kOfPod), std::end(kOfPod));
  for (const auto* list : {"containers.*.", "initContainers.*."})
    for (const auto* field : kOfContainer) fields.push_back(std::string(list) + field);
  for (const auto& field : fields) {
    auto path = split(field, '.');
    if (!has_field(value_in(pod, "/spec"), path)) continue;
    std::erase(path, "*");
    std::erase(path, "name");
    return join(path, ".");
  }
  return "";
}

}  // namespace kcluster

#include "kube/pause_pod.h"

#include "base/json_in.h"
#include "kubernetes/names.h"

namespace kcluster {

Json pause_pod(const std::string& name, const std::string& node, const std::string& image,
               Seconds deadline) {
  constexpr int kNobody = 65535;
  const Json security{{"runAsNonRoot", true},
                      {"runAsUser", kNobody},
                      {"allowPrivilegeEscalation", false},
                      {"capabilities", {{"drop", {"ALL"}}}},
                      {"seccompProfile", {{"type", "RuntimeDefault"}}}};
  const Json container{{"name", "pause"},
                       {"image", image},
                       {"imagePullPolicy", "IfNotPresent"},
                       {"securityContext", security}};
  return {{"apiVersion", "v1"},
          {"kind", "Pod"},
          {"metadata", {{"name", name}, {"namespace", names::kube_system}}},
          {"spec",
           {{"nodeName", node},
            {"tolerations", Json::array({{{"operator", "Exists"}}})},
            {"automountServiceAccountToken", false},
            {"terminationGracePeriodSeconds", 0},
            {"activeDeadlineSeconds", deadline.count()},
            {"containers", Json::array({container})}}}};
}

std::optional<std::string> last_warning(const Json& pod, const Client& api) {
  const auto path = std::string("/api/v1/namespaces/") + names::kube_system +
                    "/events?fieldSelector=type%3DWarning,involvedObject.uid%3D" +
                    string_in(pod, "/metadata/uid");
  std::string newest;
  std::optional<std::string> message;
  for (const auto& event : api.list(path))
    if (const auto time = string_in(event, "/lastTimestamp"); time >= newest) {
      newest = time;
      message = string_in(event, "/message");
    }
  return message;
}

}  // namespace kcluster

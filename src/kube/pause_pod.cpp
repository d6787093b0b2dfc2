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
  // Quotas and policies demand both. Without requests it also fits on a node that is fully booked.
  const Json resources{{"requests", {{"cpu", "0"}, {"memory", "0"}}},
                       {"limits", {{"cpu", "500m"}, {"memory", "64Mi"}}}};
  const Json container{{"name", "pause"},
                       {"resources", resources},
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
  const auto space = string_in(pod, "/metadata/namespace");
  const auto path = "/api/v1/namespaces/" + (space.empty() ? names::kube_system : space) +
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

std::string exec_error(const std::string& pod, Http& api) {
  constexpr int kSwitchingProtocols = 101, kBadRequest = 400, kForbidden = 403;
  const auto response =
      api.send({.path = std::string("/api/v1/namespaces/") + names::kube_system + "/pods/" + pod +
                        "/exec?stdout=1&command=/pause&command=-v",
                .body = "",
                .websocket = "v5.channel.k8s.io"});
  // The stream ends with a Status, like a refusal. Servers do not mask their frames.
  const auto& body = response.body;
  const auto begin = body.find(response.status == kSwitchingProtocols ? "{\"" : "{");
  const auto text = begin == body.npos ? "" : body.substr(begin, body.rfind('}') + 1 - begin);
  const auto status = parse_json(text);
  const auto message = string_in(status, "/message");
  const auto says = [&](const char* words) { return message.find(words) != message.npos; };
  if (response.status == kSwitchingProtocols) {
    const bool reached = says("executing command in container") || says("exit code");
    return reached ? "" : message;  // another pause image may have no such command
  }
  if (response.status == kForbidden || (response.status == kBadRequest && says("denied")))
    return "";
  return message.empty() ? "the response has the status " + std::to_string(response.status)
                         : message;
}

}  // namespace kcluster

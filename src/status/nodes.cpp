#include "status/nodes.h"

#include <string_view>

#include "base/json_in.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

constexpr std::string_view kRole = "node-role.kubernetes.io/";

std::vector<std::string> roles_of(const Json& node) {
  std::vector<std::string> roles;
  const auto& labels = value_in(node, "/metadata/labels");
  if (!labels.is_object()) return roles;
  for (const auto& [label, value] : labels.items())
    if (label.starts_with(kRole)) roles.push_back(label.substr(kRole.size()));
  return roles;
}

}  // namespace

NodeStatus node_status(const Json& node) {
  NodeStatus status;
  status.name = string_in(node, "/metadata/name");
  status.roles = roles_of(node);
  status.cordoned = value_in(node, "/spec/unschedulable") == true;
  status.version = string_in(node, "/status/nodeInfo/kubeletVersion");
  status.runtime = string_in(node, "/status/nodeInfo/containerRuntimeVersion");
  if (const auto* internal = of_type(list_in(node, "/status/addresses"), "InternalIP"))
    status.address = string_in(*internal, "/address");
  status.hostname = string_in(node, "/metadata/labels/kubernetes.io~1hostname");
  if (const auto& notes = value_in(node, "/metadata/annotations"); notes.contains(kReportAnnotation))
    status.report = string_in(notes[kReportAnnotation], "");
  for (const auto& condition : list_in(node, "/status/conditions"))
    if (const auto type = string_in(condition, "/type");
        type.ends_with("Pressure") && string_in(condition, "/status") == "True")
      status.pressures.push_back(type);
  const auto said = readiness(node);
  status.ready = said.ready;
  status.silent = said.unknown;
  status.why = said.why;
  if (!said.ready && said.why.empty()) status.why = "its kubelet has not reported that it is ready";
  return status;
}

std::vector<NodeStatus> node_statuses(const Json& list) {
  std::vector<NodeStatus> nodes;
  for (const auto& node : list_in(list, "/items")) nodes.push_back(node_status(node));
  return nodes;
}

}  // namespace kcluster

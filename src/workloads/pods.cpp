#include "workloads/pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/rollout.h"
#include "kubernetes/quantity.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

constexpr std::chrono::minutes kTimeToStart{2};

WorkloadId workload_of(const Json& pod) {
  WorkloadId id{string_in(pod, "/metadata/namespace"), string_in(pod, "/metadata/name"), "Pod"};
  for (const auto& owner : list_in(pod, "/metadata/ownerReferences"))
    if (value_in(owner, "/controller") == true)
      id = {id.space, string_in(owner, "/name"), string_in(owner, "/kind")};
  const auto suffix = "-" + string_in(pod, "/metadata/labels/pod-template-hash");
  if (id.kind == "ReplicaSet" && suffix.size() > 1 && id.name.ends_with(suffix))
    id = {id.space, id.name.substr(0, id.name.size() - suffix.size()), "Deployment"};
  return id;
}

bool is_unschedulable(const Json& pod) {
  const auto* scheduled = of_type(list_in(pod, "/status/conditions"), "PodScheduled");
  return scheduled != nullptr && string_in(*scheduled, "/reason") == "Unschedulable" &&
         string_in(pod, "/status/nominatedNodeName").empty();
}

bool has_failed_container(const Json& pod) {
  for (const auto* list : {"/status/initContainerStatuses", "/status/containerStatuses"})
    for (const auto& container : list_in(pod, list)) {
      const auto waiting = string_in(container, "/state/waiting/reason");
      if (value_in(container, "/restartCount") > 0 ||
          (!waiting.empty() && waiting != "ContainerCreating" && waiting != "PodInitializing"))
        return true;
    }
  return false;
}

void add_amounts(const Json& quantities, ResourceAmounts& sum) {
  for (const auto& [name, quantity] : quantities.items())
    sum[name] += quantity_value(string_in(quantity, ""));
}

/// Init containers run one at a time before the others, unless they are sidecars.
ResourceAmounts requests_of(const Json& spec) {
  ResourceAmounts sum{{"pods", 1}}, largest;
  for (const auto& container : list_in(spec, "/containers"))
    add_amounts(value_in(container, "/resources/requests"), sum);
  for (const auto& container : list_in(spec, "/initContainers")) {
    ResourceAmounts own;
    add_amounts(value_in(container, "/resources/requests"),
                string_in(container, "/restartPolicy") == "Always" ? sum : own);
    for (const auto& [name, amount] : own) largest[name] = std::max(largest[name], amount);
  }
  add_amounts(value_in(spec, "/resources/requests"), largest);
  for (const auto& [name, amount] : largest) sum[name] = std::max(sum[name], amount);
  add_amounts(value_in(spec, "/overhead"), sum);
  return sum;
}

bool is_mounted_writable(const Json& volume, const Json& spec) {
  for (const auto& container : list_in(spec, "/containers"))
    for (const auto& mount : list_in(container, "/volumeMounts"))
      if (string_in(mount, "/name") == string_in(volume, "/name") &&
          value_in(mount, "/readOnly") != true)
        return true;
  return false;
}

bool meets(const Json& requirement, const Json& labels) {
  const auto key = string_in(requirement, "/key"), how = string_in(requirement, "/operator");
  const auto& values = list_in(requirement, "/values");
  if (!labels.contains(key)) return how == "NotIn" || how == "DoesNotExist";
  if (how == "In" || how == "NotIn")
    return (std::ranges::count(values, labels.at(key)) > 0) == (how == "In");
  if (how != "Gt" && how != "Lt") return how == "Exists";
  const auto own = std::strtoll(string_in(labels.at(key), "").c_str(), nullptr, 10);
  const auto bound = std::strtoll(string_in(values, "/0").c_str(), nullptr, 10);
  return how == "Gt" ? own > bound : own < bound;
}

}  // namespace

std::string WorkloadId::path() const {
  if (kind != "Deployment" && kind != "StatefulSet" && kind != "ReplicaSet" && kind != "DaemonSet")
    return {};
  return fmt::format("/apis/apps/v1/namespaces/{}/{}s/{}", percent_encoded(space, "-"), lower(kind),
                     percent_encoded(name, "-"));
}

PodSummary::PodSummary(const Json& pod)
    : workload(workload_of(pod)),
      name(string_in(pod, "/metadata/name")),
      uid(string_in(pod, "/metadata/uid")),
      node(string_in(pod, "/spec/nodeName")),
      labels(value_in(pod, "/metadata/labels")),
      created(parse_time(string_in(pod, "/metadata/creationTimestamp")).value_or(Time())),
      terminating(!value_in(pod, "/metadata/deletionTimestamp").is_null()),
      finished(string_in(pod, "/status/phase") == "Succeeded" ||
               string_in(pod, "/status/phase") == "Failed"),
      mirror(value_in(pod, "/metadata/annotations").contains("kubernetes.io/config.mirror")),
      ready(!terminating && !finished && readiness(pod).ready),
      unschedulable(is_unschedulable(pod)),
      failing(has_failed_container(pod)),
      trouble(ready ? "" : pod_trouble(pod)),
      requests(requests_of(value_in(pod, "/spec"))) {
  const auto& spec = value_in(pod, "/spec");
  for (const auto* key : {"nodeSelector", "affinity", "tolerations"})
    if (spec.contains(key)) constraints[key] = spec.at(key);
  for (const auto& container : list_in(spec, "/containers"))
    for (const auto& port : list_in(container, "/ports"))
      if (port.contains("hostPort"))
        host_ports.push_back(port.at("hostPort").dump() + "/" + string_in(port, "/protocol"));
  for (const auto& volume : list_in(spec, "/volumes")) {
    if (volume.contains("persistentVolumeClaim"))
      claims.push_back(string_in(volume, "/persistentVolumeClaim/claimName"));
    if (volume.contains("emptyDir")) empty_dirs.push_back(string_in(volume, "/name"));
    writes_to_host |= volume.contains("hostPath") && is_mounted_writable(volume, spec);
  }
}

bool PodSummary::is_starting(Time now) const {
  return !ready && !terminating && !finished && !unschedulable && !failing &&
         now < created + kTimeToStart;
}

bool meets_all(const Json& requirements, const Json& labels) {
  return std::ranges::all_of(requirements, [&](const Json& each) { return meets(each, labels); });
}

bool selects(const Json& selector, const Json& labels) {
  for (const auto& [key, value] : value_in(selector, "/matchLabels").items())
    if (!labels.contains(key) || labels.at(key) != value) return false;
  return selector.is_object() && meets_all(list_in(selector, "/matchExpressions"), labels);
}

}  // namespace kcluster

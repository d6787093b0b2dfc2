#pragma once
#include <string>

#include "base/json.h"

namespace kcluster {

/// A ready pod of the Deployment `app`; `more` is merged into it.
inline Json pod_of(const std::string& app, const std::string& name, const std::string& node,
                   const char* more = "{}") {
  auto pod = Json::parse(R"({"apiVersion": "v1", "kind": "Pod",
      "metadata": {"namespace": "shop", "labels": {"pod-template-hash": "5d"},
                   "ownerReferences": [{"kind": "ReplicaSet", "controller": true}]},
      "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})");
  pod["metadata"]["name"] = pod["metadata"]["uid"] = name;
  pod["metadata"]["labels"]["app"] = app;
  pod["metadata"]["ownerReferences"][0]["name"] = app + "-5d";
  pod["spec"]["nodeName"] = node;
  pod.merge_patch(Json::parse(more));
  return pod;
}

inline Json node_named(const std::string& name, const char* more = "{}") {
  auto node = Json::parse(R"({"kind": "Node", "status": {
      "conditions": [{"type": "Ready", "status": "True"}],
      "capacity": {"cpu": "2", "memory": "2148Mi", "pods": "110"},
      "allocatable": {"cpu": "2", "memory": "2Gi", "pods": "110"}}})");
  node["metadata"] = {{"name", name}, {"labels", {{"kubernetes.io/hostname", name}}}};
  node.merge_patch(Json::parse(more));
  return node;
}

inline constexpr const char* kPending =
    R"({"status": {"phase": "Pending", "conditions": [{"type": "Ready", "status": "False"}]}})";
inline constexpr const char* kTainted =
    R"({"spec": {"taints": [{"key": "control-plane", "effect": "NoSchedule"}]}})";
inline constexpr const char* kLarge =
    R"({"spec": {"containers": [{"resources": {"requests": {"memory": "1.5Gi"}}}]}})";

}  // namespace kcluster

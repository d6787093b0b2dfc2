#include "phases/upgrade/pods.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/pod_command.h"
#include "manifest/merge_kubelet.h"
#include "manifest/merge_pod.h"
#include "plan/pods/mounts.h"
#include "plan/versions/versions.h"

namespace kcluster {
namespace {

std::vector<const StaticPodPlan*> generated(const UpgradePlan& plan) {
  const auto& components = plan.control_plane;
  std::vector<const StaticPodPlan*> pods{&components.apiserver, &components.controller_manager,
                                         &components.scheduler};
  if (plan.etcd_upgraded) pods.insert(pods.begin(), &plan.etcd.pod);
  return pods;
}

}  // namespace

UpgradedPod upgraded_pod(const StaticPodPlan& plan, std::span<const PatchFile> patches,
                         const PodsHere& here, const std::string& version) {
  auto merged = merged_pod(plan, patches, here, version);
  auto text = write_yaml(merged.pod);
  return {plan.name, std::move(merged.pod), std::move(text), std::move(merged.changes)};
}

std::vector<UpgradedPod> upgraded_pods(const UpgradePlan& plan) {
  std::vector<UpgradedPod> pods;
  for (const auto* pod : generated(plan))
    pods.push_back(upgraded_pod(*pod, plan.control_plane.patches, plan.here, plan.spec.to));
  return pods;
}

std::vector<ManualChange> manual_changes(const UpgradePlan& plan) {
  std::vector<ManualChange> changes;
  for (auto& pod : upgraded_pods(plan))
    changes.insert(changes.end(), pod.changes.begin(), pod.changes.end());
  std::ranges::move(merge_kubelet(plan.kubelet).changes, std::back_inserter(changes));
  return changes;
}

std::optional<Version> etcd_version_in(const std::string& manifest) {
  const auto pod = attempt([&] { return first_mapping(manifest, "etcd").value_or(Json()); });
  return pod ? tag_version(image_tag(pod_image(*pod, "etcd"))) : std::nullopt;
}

PullPlan images_of_pods(const UpgradePlan& plan) {
  auto pull = plan.pull;
  const auto pods = upgraded_pods(plan);
  const auto wanted = generated(plan);  // in the same order
  for (std::size_t i = 0; i < pods.size(); ++i)
    std::replace(pull.images.begin(), pull.images.end(), wanted[i]->image,
                 pod_image(pods[i].pod, pods[i].component));
  return pull;
}

}  // namespace kcluster

#include "phases/upgrade/pods.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kubernetes/image_name.h"
#include "manifest/merge_kubelet.h"
#include "manifest/merge_pod.h"
#include "plan/images.h"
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

std::vector<UpgradedPod> upgraded_pods(const UpgradePlan& plan) {
  std::vector<UpgradedPod> pods;
  for (const auto* pod : generated(plan)) {
    auto merged = merged_pod(*pod, plan.control_plane.patches, plan.here, plan.spec.to);
    auto text = write_yaml(merged.pod);
    pods.push_back({pod->name, std::move(merged.pod), std::move(text), std::move(merged.changes)});
  }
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
  std::set<std::string> repositories;   // of Kubernetes' own components
  for (std::size_t i = 0; i < pods.size(); ++i) {
    const auto image = pod_image(pods[i].pod, pods[i].component);
    std::ranges::replace(pull.images, wanted[i]->image, image);
    if (pods[i].component != "etcd") repositories.insert(image.substr(0, image.rfind('/')));
  }
  auto running = plan.cluster;  // whose imageRepository may be stale
  if (repositories.size() == 1) running.image_repository = *repositories.begin();
  std::ranges::replace(pull.images, pause_image(plan.cluster), pause_image(running));
  return pull;
}

void set_addon_images(const std::vector<std::string>& images, UpgradePlan& plan) {
  auto& all = plan.pull.images;
  std::erase(all, plan.coredns.image);
  std::erase(all, plan.proxy.image);
  all.insert(all.end(), images.begin(), images.end());
}

}  // namespace kcluster

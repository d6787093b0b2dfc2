#include "diagnosis/relevant_evidence.h"

#include <algorithm>

#include "diagnosis/causes.h"

namespace kcluster {
namespace {

/// The kubelet names a pod as pod="NAMESPACE/NAME" or "in pod NAME_NAMESPACE(UID)". Some lines on a
/// failed pull name only the image.
bool is_about_another_pod(const std::string& line, std::span<const std::string> components) {
  const auto has = [&](const std::string& text) { return line.find(text) != std::string::npos; };
  const auto names_one = [&](const std::string& before, const std::string& after) {
    return std::ranges::any_of(components,
                               [&](const std::string& name) { return has(before + name + after); });
  };
  if (has(" pod=\"")) return !names_one(" pod=\"kube-system/", "-");
  if (has(" failed in pod ")) return !names_one(" failed in pod ", "-");
  return has(" image=\"") && !names_one("/", "") && !has("/pause");
}

}  // namespace

std::vector<std::string> with_dependencies(std::span<const std::string> components) {
  std::vector<std::string> all(components.begin(), components.end());
  for (const std::string needed : {"kube-apiserver", "etcd"}) {
    const auto needs_it = [&](const std::string& component) {
      return component != "kubelet" && follows_from(component, {&needed, 1});
    };
    if (std::ranges::any_of(components, needs_it) && std::ranges::count(all, needed) == 0)
      all.push_back(needed);
  }
  return all;
}

Evidence relevant_evidence(Evidence evidence, std::span<const std::string> components) {
  std::erase_if(evidence.containers, [&](const ContainerEvidence& each) {
    return std::ranges::count(components, each.container.name) == 0;
  });
  std::erase_if(evidence.kubelet,
                [&](const std::string& line) { return is_about_another_pod(line, components); });
  return evidence;
}

}  // namespace kcluster

#include "observe/static_pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kube/renamed_host.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/api_references.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/traits.h"

namespace kcluster {
namespace {

Json mapping_at(const Path& path, const Files& files) {
  const auto read =
      attempt([&] { return first_mapping(files.read(path).value_or(""), path.string()); });
  return read ? read->value_or(Json()) : Json();
}

bool allows_api_references(const Files& files) {
  const std::string gate = "PreventStaticPodAPIReferences";
  return kubelet_flag(files, "--feature-gates").value.find(gate + "=false") != std::string::npos ||
         value_in(mapping_at(kubelet_config_file(files), files), "/featureGates/" + gate) == false;
}

}  // namespace

std::string StaticPodFile::name() const {
  const auto space = string_in(pod, "/metadata/namespace");
  return (space.empty() ? "default" : space) + "/" + string_in(pod, "/metadata/name");
}

bool StaticPodFile::is_control_plane() const {
  return std::ranges::count(kControlPlanePods, string_in(pod, "/metadata/name")) > 0;
}

std::vector<StaticPodFile> static_pod_files(const Files& files) {
  std::vector<StaticPodFile> found;
  for (const auto& path : static_pod_manifests(files))
    if (const auto pod = attempt([&] { return read_static_pod(files, path); });
        pod && string_in(*pod, "/kind") == "Pod")
      found.push_back({path, *pod});
  return found;
}

std::vector<StaticPodFile> running_static_pods(std::vector<StaticPodFile> pods, const Files& files,
                                               const Cri& runtime) {
  std::set<std::string> running;
  for (const auto& each : runtime.containers())
    if (each.state == Container::State::running)
      running.insert(each.pod_namespace + "/" + each.pod_name);
  const auto suffix = "-" + registered_name(files).value_or("");
  std::erase_if(pods,
                [&](const StaticPodFile& each) { return !running.contains(each.name() + suffix); });
  return pods;
}

std::vector<StaticPodFile> static_pods_with_references(const Files& files) {
  auto pods = static_pod_files(files);
  std::erase_if(pods, [](const StaticPodFile& each) { return api_reference_in(each.pod).empty(); });
  if (!pods.empty() && allows_api_references(files)) pods.clear();
  return pods;
}

bool refuses_references(const std::string& kubelet_version) {
  return does(kubelet_version, Trait::static_pod_references_refused);
}

Finding refused_static_pod(const StaticPodFile& file, const std::string& kubelet_version) {
  const auto field = api_reference_in(file.pod);
  return {Finding::Weight::error, "StaticPodReferences", "",
          fmt::format("the kubelet {} will not run the static pod {}, because it refers to an API "
                      "object by {}",
                      kubelet_version, file.name(), field),
          fmt::format("remove {} from {}", field, file.path)};
}

}  // namespace kcluster

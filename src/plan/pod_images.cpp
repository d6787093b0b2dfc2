#include "plan/pod_images.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kubernetes/image_name.h"

namespace kcluster {
namespace {

void add_container(const Json& container, std::vector<PodImage>& images) {
  const auto image = string_in(container, "/image"),
             policy = string_in(container, "/imagePullPolicy");
  if (image.empty()) return;
  const auto name = stored_image_name(image);
  images.push_back({name, policy == "Always" || (policy.empty() && name.ends_with(":latest"))});
}

}  // namespace

std::vector<PodImage> pod_images(const Json& object) {
  std::vector<PodImage> images;
  // local-path starts this pod for each volume.
  const auto helper =
      attempt([&] {
        return one_mapping(string_in(object, "/data/helperPod.yaml"), "a pod").value_or(Json());
      }).value.value_or(Json());
  for (std::vector<const Json*> open{&object, &helper}; !open.empty();) {
    const auto& node = *open.back();
    open.pop_back();
    if (!node.is_structured()) continue;
    for (const auto* key : {"/containers", "/initContainers"})
      for (const auto& container : list_in(node, key)) add_container(container, images);
    for (const auto& child : node) open.push_back(&child);
  }
  return images;
}

std::string always_pulled_warning(const Json& object, const PodImage& image) {
  return string_in(object, "/kind") + " " + string_in(object, "/metadata/name") + " pulls " +
         image.name +
         " at every start, which fails without a registry; set its imagePullPolicy to IfNotPresent";
}

}  // namespace kcluster

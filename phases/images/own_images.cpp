#include "phases/images/own_images.h"

#include <vector>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "cri/sandbox_image.h"
#include "kubernetes/image_name.h"
#include "observe/static_pods.h"
#include "phases/images/runtime_images.h"

namespace kcluster {
namespace {

std::map<std::string, std::string> container_images(const Json& pod) {
  std::map<std::string, std::string> images;
  for (const auto* list : {"/spec/initContainers", "/spec/containers"})
    for (const auto& each : list_in(pod, list))
      if (const auto image = string_in(each, "/image"); !image.empty())
        images[string_in(each, "/name")] = stored_image_name(image);
  return images;
}

}  // namespace

std::map<std::string, std::string> manifest_images(const std::string& manifest) {
  const auto pod = attempt([&] { return first_mapping(manifest, "a manifest").value_or(Json()); });
  return container_images(pod.value.value_or(Json()));
}

std::multimap<std::string, std::string> static_pod_images(const Files& files) {
  std::multimap<std::string, std::string> images;
  for (const auto& file : static_pod_files(files)) images.merge(container_images(file.pod));
  return images;
}

void examine_bundled_images(Ports& ports, Examination& seen) {
  auto& runtime = seen.runtime;
  if (runtime.socket.empty() || !runtime.silence.empty() || !ports.images) return;
  attempt([&] {
    const RuntimeImages images(runtime.socket, ports);
    runtime.has_bundled_images = !images.pins().empty();
    if (!runtime.has_bundled_images) return;
    const auto sandbox = sandbox_image(*ports.cri(runtime.socket), ports.system);
    if (!sandbox.empty() && !images.has_name(sandbox)) runtime.lost_sandbox_image = sandbox;
  });
}

}  // namespace kcluster

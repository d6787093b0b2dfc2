#include "status/deferred_addons.h"

#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"
#include "kubernetes/image_name.h"
#include "kubernetes/names.h"
#include "kubernetes/remedy_commands.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

constexpr const char* kDeferredAddons = "kcluster-deferred-addons";

std::string note_path() {
  return std::string("/api/v1/namespaces/kube-system/configmaps/") + kDeferredAddons;
}

}  // namespace

std::string addon_tag(const WorkloadId& addon, const Client& api) {
  const auto workload = api.get(addon.path()).value_or(Json());
  std::string image;
  for (const auto& container : list_in(workload, "/spec/template/spec/containers"))
    if (image.empty() || string_in(container, "/name") == addon.name)
      image = string_in(container, "/image");
  const auto tag = image_tag(image);
  return tag.empty() ? image : tag;
}

void note_deferred_addon(const WorkloadId& addon, Client& api) {
  const auto tag = addon_tag(addon, api);
  if (tag.empty()) return;
  if (!api.create_or_keep(config_map(names::kube_system, kDeferredAddons, {{addon.name, tag}})))
    api.change(note_path(), [&](Json& note) { note["data"][addon.name] = tag; });
}

void forget_deferred_addon(const WorkloadId& addon, Client& api) {
  const auto path = note_path();
  const Json tags = value_in(api.get(path).value_or(Json()), "/data");
  if (!tags.contains(addon.name)) return;
  if (tags.size() == 1)
    api.remove(path);
  else
    api.change(path, [&](Json& note) { note["data"].erase(addon.name); });
}

std::vector<std::string> deferred_addons(const Client& api) {
  const auto note = api.get_if_allowed(note_path()).value_or(Json());
  std::vector<std::string> deferred;
  for (const auto& addon : {kKubeProxy, kCoreDns})
    if (const auto tag = string_in(note, "/data/" + addon.name);
        !tag.empty() && tag == addon_tag(addon, api))
      deferred.push_back(addon.name + " " + tag);
  return deferred;
}

std::vector<std::string> deferred_addon_warnings(const Client& api) {
  const auto deferred = deferred_addons(api);
  if (deferred.empty()) return {};
  return {"an upgrade has left " + join(deferred, " and ") +
          " to a later step; to catch up, run: " + remedy_commands::apply};
}

}  // namespace kcluster

#include "node/core_addons.h"

#include "base/json_in.h"
#include "kubernetes/versions.h"
#include "manifest/addons.h"
#include "manifest/kept_settings.h"

namespace kcluster {
namespace {

bool is(const Json& object, const char* kind, const char* name) {
  return object.at("kind") == kind && object.at("metadata").at("name") == name;
}

Json with_running_replicas(Json deployment, const Client& api) {
  const auto live = api.get(api.path_of(deployment));
  const auto spec = live ? live->value("spec", Json::object()) : Json::object();
  if (spec.contains("replicas")) deployment["spec"]["replicas"] = spec["replicas"];
  return deployment;
}

/// Each list has the same objects in the same order; `made` is without patches.
std::vector<std::string> upgrade(const std::vector<std::vector<Json>>& former,
                                 const std::vector<Json>& made, std::vector<Json> patched,
                                 Client& api) {
  std::vector<std::string> kept;
  for (std::size_t i = 0; i < patched.size(); ++i) {
    const auto kind = string_in(patched[i], "/kind");
    const auto live = kind == "ConfigMap" ? std::nullopt : api.get(api.path_of(patched[i]));
    if (!live) continue;
    AddonVersions versions{{}, *live, made[i], patched[i]};
    for (const auto& objects : former) versions.former.push_back(objects[i]);
    auto settled = keep_settings(versions);
    patched[i] = std::move(settled.object);
    const auto prefix = kind == "Deployment" || kind == "DaemonSet" ? "" : "its " + kind + "'s ";
    for (const auto& setting : settled.kept) kept.push_back(prefix + setting);
  }
  addon(patched, api);
  return kept;
}

}  // namespace

std::vector<std::string> upgrade_coredns(const CoreDnsPlan& plan, Client& api) {
  auto plain = plan;
  plain.patches.clear();
  const auto made = coredns_objects(plain);
  std::vector<std::vector<Json>> former{made};
  for (const auto& known : known_minors()) {
    plain.version = Version{1, known.minor, known.patch}.text();
    former.push_back(coredns_objects(plain));
  }
  for (auto& object : former.front())  // as upgrade_corefile() may have left it
    if (object.at("kind") == "Deployment")
      object["spec"]["template"]["spec"]["volumes"][0]["configMap"]["items"][0]["key"] =
          "Corefile-backup";
  return upgrade(former, made, coredns_objects(plan), api);
}

std::vector<std::string> upgrade_proxy(const ProxyPlan& plan, Client& api) {
  auto plain = plan;
  plain.patches.clear();
  const auto made = proxy_objects(plain);
  plain.env.clear();  // they come from the environment of this command
  return upgrade({proxy_objects(plain)}, made, proxy_objects(plan), api);
}

void addon(const std::vector<Json>& objects, Client& api) {
  for (const auto& object : objects) {
    if (is(object, "ConfigMap", "coredns"))
      api.create_or_keep(object);
    else if (is(object, "Deployment", "coredns"))
      api.create_or_update(with_running_replicas(object, api));
    else
      api.create_or_update(object);
  }
}

}  // namespace kcluster

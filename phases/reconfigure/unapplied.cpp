#include "phases/reconfigure/unapplied.h"

#include <algorithm>

#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "manifest/merge.h"
#include "manifest/pod_items.h"
#include "node/certs/authority.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "plan/certs/certificates.h"
#include "plan/kubelet.h"

namespace kcluster {
namespace {

using Changes = std::vector<ManualChange>;

ManualChange unapplied(ManualChange change) {
  change.kept = false;
  change.why = "it is configured, but was not applied to this node";
  return change;
}

void add_pod_settings(const std::string& component, const ThreeWay& pods, const Json& drafted,
                      Changes& all) {
  if (drafted == pods.live) return;
  const auto before = pod_items(pods.before, component), after = pod_items(pods.after, component);
  const auto here = pod_items(pods.live, component), next = pod_items(drafted, component);
  for (const auto& item : after) {
    const PodItem running{item.kind, item.name, item_value(here, item.kind, item.name)};
    if (item.value != item_value(before, item.kind, item.name) ||
        running.value == item_value(next, item.kind, item.name))
      continue;
    all.push_back(unapplied({component, item.kind, item.name, item_text(item)}));
    if (!running.value.is_null()) all.back().here = item_text(running);
  }
}

void add_sans(const Config& before, const Files& node, const Files& draft, Changes& all) {
  const auto server = plan_certificates(before).row("apiserver");
  if (node.read(server.certificate) == draft.read(server.certificate)) return;
  const auto lacks = [&](const Files& files) {
    return missing_sans(read_certificates(files, server.certificate)->front().sans(), server.sans);
  };
  const auto still_missing = lacks(draft);
  for (const auto& name : lacks(node))
    if (std::ranges::count(still_missing, name) == 0)
      all.push_back(
          unapplied({Path(server.certificate).filename(), ManualChange::Kind::other, "SAN", name}));
}

Json kubelet_settings_of(const Files& files) {
  const auto path = kubelet_config_file(files);
  return one_mapping(files.read(path).value_or(""), path).value_or(Json::object());
}

void add_kubelet_settings(const ThreeWay& settings, const Json& drafted, Changes& all) {
  const auto at = [](const Json& root, const std::string& key) { return root.value(key, Json()); };
  for (const auto& [key, value] : drafted.items())
    if (value != at(settings.live, key) && at(settings.before, key) == at(settings.after, key))
      all.push_back(unapplied({"kubelet", ManualChange::Kind::other, key, value_text(value),
                               value_text(at(settings.live, key))}));
}

}  // namespace

Changes unapplied_settings(const Config& before, const Config& after, const Surroundings& around,
                           const Files& node, const Files& draft) {
  Changes all;
  if (!read_pod(node, "kube-apiserver").is_null()) {
    const auto old = generated_pods(before, around);
    for (const auto& [component, pod] : generated_pods(after, around))
      add_pod_settings(component, {old.at(component), pod, read_pod(node, component)},
                       read_pod(draft, component), all);
    add_sans(before, node, draft, all);
  }
  add_kubelet_settings({plan_kubelet(before, around).config, plan_kubelet(after, around).config,
                        kubelet_settings_of(node)},
                       kubelet_settings_of(draft), all);
  return all;
}

}  // namespace kcluster

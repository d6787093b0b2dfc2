#include "phases/reconfigure/other_nodes.h"

#include <algorithm>
#include <utility>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/readiness.h"
#include "manifest/pod_form.h"
#include "phases/reconfigure/draft.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

using ItemKind = ManualChange::Kind;

constexpr std::pair<std::string_view, const char*> kComponentKeys[] = {
    {"apiServer.", "kube-apiserver"},
    {"imageRepository", "kube-apiserver"},
    {"controllerManager.", "kube-controller-manager"},
    {"scheduler.", "kube-scheduler"},
    {"etcd.local.", "etcd"}};

/// The part of a static pod that a setting decides. `key` is below its component's.
PodItem item_of(const std::string& key) {
  const auto name = key.substr(key.find('.') + 1);
  if (key.starts_with("extraArgs.")) return {ItemKind::flag, name, nullptr};
  if (key.starts_with("extraEnvs.")) return {ItemKind::environment, name, nullptr};
  if (key.starts_with("extraVolumes.")) return {ItemKind::volume, name, nullptr};
  if (key == "dataDir") return {ItemKind::volume, "etcd-data", nullptr};
  return {ItemKind::image, "image", nullptr};
}

bool is_of_kubelet(const SettingChange& change) { return change.key.starts_with("kubelet."); }

}  // namespace

bool decides(const std::string& key, const ManualChange& part) {
  return std::ranges::any_of(kComponentKeys, [&](const auto& row) {
    if (!key.starts_with(row.first) || part.component != row.second) return false;
    const auto item = item_of(key.substr(row.first.size()));
    return item.kind == part.kind && item.name == part.name;
  });
}

OtherNodes::OtherNodes(std::string own, std::vector<Json> nodes, Client api, const Files& files)
    : own_(std::move(own)), nodes_(std::move(nodes)), api_(std::move(api)), files_(files) {}

std::vector<std::string> OtherNodes::control_planes() const {
  std::vector<std::string> others;
  for (const auto& node : nodes_)
    if (auto name = string_in(node, "/metadata/name"); name != own_ && has_control_plane_role(node))
      others.push_back(std::move(name));
  return others;
}

const std::vector<PodItem>& OtherNodes::pod_on(const std::string& node,
                                               const std::string& component) {
  const auto [entry, is_new] = pods_.try_emplace(component + "-" + node);
  auto& items = entry->second;
  const auto path = "/api/v1/namespaces/kube-system/pods/" + entry->first;
  if (is_new)
    attempt([&] {
      const auto pod = api_.get(path).value_or(Json());
      if (string_in(pod, "/spec/nodeName") == node) items = pod_items(pod_form(pod), component);
    });
  return items;
}

OtherNodes::Flat& OtherNodes::kubelet_on(const std::string& node) {
  const auto [entry, is_new] = kubelets_.try_emplace(node);
  auto& settings = entry->second;
  if (is_new)
    attempt([&] {
      const auto reported = api_.get("/api/v1/nodes/" + node + "/proxy/configz").value_or(Json());
      settings = flat_settings({{kKubeletSettings, value_in(reported, "/kubeletconfig")}});
    });
  return settings;
}

std::string OtherNodes::node_with_other_item(const std::string& component, const PodItem& item) {
  // The API server fills in the defaults of volumes and variables.
  const bool has_defaults = item.kind == ItemKind::volume || item.kind == ItemKind::environment;
  for (const auto& node : control_planes()) {
    const auto here = has_defaults && !pod_on(own_, component).empty()
                          ? pod_on(own_, component)
                          : pod_items(read_pod(files_, component), component);
    const auto& there = pod_on(node, component);
    if (!there.empty() &&
        item_value(there, item.kind, item.name) != item_value(here, item.kind, item.name))
      return node;
  }
  return {};
}

/// A kubelet reports its settings with all defaults, so it is compared with this node's report.
std::string OtherNodes::node_with_other_kubelet(const SettingChange& change) {
  auto& here = kubelet_on(own_);
  for (const auto& node : nodes_) {
    auto name = string_in(node, "/metadata/name");
    if (name == own_ || !readiness(node).ready || kubelet_on(name).empty()) continue;
    const auto value = kubelet_on(name)[change.key];
    if (!here.empty() ? value != here[change.key]
                      : value == change.from || (!change.to.is_null() && value != change.to))
      return name;
  }
  return {};
}

std::string OtherNodes::disagreement(const SettingChange& change) {
  if (change.key == "apiServer.certSANs")
    return control_planes().empty() ? "" : "each control plane has a certificate of its own";
  auto node = is_of_kubelet(change) ? node_with_other_kubelet(change) : "";
  for (const auto& [prefix, component] : kComponentKeys)
    if (change.key.starts_with(prefix))
      node = node_with_other_item(component, item_of(change.key.substr(prefix.size())));
  return node.empty() ? "" : node + " has another value";
}

bool OtherNodes::has_stored_value_here(const SettingChange& change) {
  if (!is_of_kubelet(change) || change.from.is_null()) return false;
  const auto& here = kubelet_on(own_);
  return here.contains(change.key) && here.at(change.key) == change.from;
}

bool OtherNodes::run_this_version() {
  return node_with_other_item("kube-apiserver", item_of("image")).empty();
}

}  // namespace kcluster

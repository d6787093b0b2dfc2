#include "phases/reconfigure/report/reconfigure.h"

#include <fmt/format.h>
#include <algorithm>
#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "plan/machines/few_names.h"
#include "report/columns.h"
#include "report/template.h"

namespace kcluster {
namespace {

constexpr unsigned kStartSeconds = 10;  // an estimate for an API server on two cores

Json shown(const std::string& key, const Json& value) {
  const auto name = key.substr(key.rfind('.') + 1);
  return mask_tree({{name, value}}).at(name);
}

std::string value_text(const Json& value) {
  if (value.is_null()) return "not set";
  return value.is_string() ? value.get<std::string>() : json_text(value);
}

/// What a setting restarts, by the beginning of its key; the first match counts.
constexpr std::pair<std::string_view, std::string_view> kRestarts[] = {
    {"apiServer.certSANs", ""},
    {"apiServer.", "kube-apiserver"},
    {"etcd.external.", "kube-apiserver"},
    {"etcd.", "etcd"},
    {"controllerManager.", "kube-controller-manager"},
    {"networking.", "kube-controller-manager"},
    {"clusterName", "kube-controller-manager"},
    {"scheduler.", "kube-scheduler"},
    {"imageRepository", "all static pods"},
    {"kubelet.", "kubelet"},
    {"", ""},
};

std::vector<std::string> restarts_of(const Follower& follower) {
  std::set<std::string> components;
  for (const auto& change : follower.changes) {
    const auto component = std::ranges::find_if(kRestarts, [&](const auto& row) {
                             return change.key.starts_with(row.first);
                           })->second;
    if (component == "kubelet" || (!component.empty() && follower.role == NodeRole::control_plane))
      components.emplace(component);
  }
  if (components.contains("etcd")) components.emplace("kube-apiserver");
  return {components.begin(), components.end()};
}

std::string outage(const NodeChange& change, std::size_t control_planes) {
  if (!change.restarts_pod("etcd") && !change.restarts_pod("kube-apiserver")) return "none";
  const bool others =
      control_planes == 0 || control_planes > (change.restarts_pod("etcd") ? 2U : 1U);
  return fmt::format("{} for about {} s; pods keep running",
                     others ? "this node's API server" : "the API",
                     change.restarts.grace + kStartSeconds);
}

}  // namespace

std::string setting_line(const Json& change) {
  return fmt::format("{}: {} -> {}", string_in(change, "/key"),
                     value_text(value_in(change, "/from")), value_text(value_in(change, "/to")));
}

Result settings_result(std::span<const SettingChange> changes) {
  Result result{"settings", Json::array(), changes.empty() ? "" : "settings that change:\n"};
  for (const auto& [key, from, to] : changes) {
    result.value.push_back({{"key", key}, {"from", shown(key, from)}, {"to", shown(key, to)}});
    result.words += "  " + setting_line(result.value.back()) + "\n";
  }
  return result;
}

Result node_settings_result(const std::map<std::string, std::vector<SettingChange>>& by_node) {
  Json nodes = Json::object();
  for (const auto& [node, changes] : by_node) nodes[node] = settings_result(changes).value;
  return {"nodeSettings", nodes, ""};
}

std::string fleet_settings_text(const Json& stored, const Json& by_node) {
  std::map<std::string, std::vector<std::string>> machines;
  std::set<std::string> on_nodes;
  for (const auto& [node, changes] : by_node.items())
    for (const auto& each : changes) {
      machines[setting_line(each)].push_back(node);
      on_nodes.insert(string_in(each, "/key"));
    }
  for (const auto& each : stored)
    if (!on_nodes.contains(string_in(each, "/key"))) machines[setting_line(each)];
  std::map<std::vector<std::string>, std::string> lines;
  for (const auto& [line, nodes] : machines) lines[nodes] += "  " + line + "\n";
  std::string text;
  for (const auto& [nodes, own] : lines)
    text += (nodes.empty() ? "settings that are only stored"
                           : "settings that change on " + few_names(nodes)) +
            ":\n" + own;
  return text;
}

std::string stale_words(const SettingChange& change, const std::string& runner) {
  const auto& key = change.key;
  if (key == "proxy.disabled" || key == "dns.disabled")
    return fmt::format("the ConfigMap kubeadm-config lacks {}, but the cluster has no {}", key,
                       key == "dns.disabled" ? "CoreDNS" : "kube-proxy");
  const auto text = [&](const Json& value) { return json_text(shown(key, value)); };
  return fmt::format(
      "the ConfigMap {} {}, but {} runs {}",
      key.starts_with("kubelet.") ? "kubelet-config" : "kubeadm-config",
      change.from.is_null() ? "lacks " + key : "has " + key + " " + text(change.from), runner,
      change.to.is_null() ? "without it" : "with " + text(change.to));
}

Result change_result(const NodeChange& change, std::size_t control_planes) {
  std::vector<std::string> files, objects, restarts = change.restarts.pods;
  for (const auto& file : change.files) files.push_back(file.path);
  for (const auto& object : change.objects) {
    const auto name = object.path.substr(object.path.rfind('/', object.path.rfind('/') - 1) + 1);
    if (std::ranges::count(objects, name) > 0) continue;
    objects.push_back(name);
    if (object.path.starts_with("/apis/apps/")) restarts.push_back(name);
  }
  if (change.kubelet || !change.restarts.pods.empty()) restarts.emplace_back("kubelet");
  if (change.proxy) restarts.emplace_back("kube-proxy");
  const auto downtime = outage(change, control_planes);
  auto words = "on " + change.node + ":\n";
  if (change.drain) words += "  drains    the node, for its new CPU or memory manager policy\n";
  for (const auto& file : files) words += "  writes    " + file + "\n";
  if (!objects.empty()) words += "  updates   " + join(objects, ", ") + "\n";
  words += fmt::format("  restarts  {}\n  downtime  {}\n",
                       restarts.empty() ? "nothing" : join(restarts, ", "), downtime);
  return {"change",
          {{"node", change.node},
           {"files", files},
           {"objects", objects},
           {"restarts", restarts},
           {"drains", change.drain.has_value()},
           {"downtime", downtime}},
          change.empty() ? "no changes on " + change.node + "\n" : words};
}

Result followers_result(std::span<const Follower> followers) {
  Json list = Json::array();
  Rows rows{{"  NODE", "ROLE", "RESTARTS"}};
  for (const auto& follower : followers) {
    const auto* role = follower.role == NodeRole::worker ? "worker" : "control-plane";
    const auto restarts = restarts_of(follower);
    list.push_back({{"node", follower.node}, {"role", role}, {"restarts", restarts}});
    rows.push_back({"  " + follower.node, role, or_dash(join(restarts, ", "))});
  }
  return {"behind", list,
          followers.empty()
              ? ""
              : "run `kcluster reconfigure node` on these nodes, in this order:\n" + columns(rows)};
}

}  // namespace kcluster

#include "phases/backup/observe/other_control_planes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/json_in.h"
#include "base/replace_address.h"
#include "base/text.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/nodes.h"
#include "manifest/pod_items.h"
#include "plan/pods/mounts.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;
using Kind = ManualChange::Kind;

struct MirroredNode {
  std::string name;
  Words addresses = {};
  std::map<std::string, Json> pods = {};  ///< by "namespace/name" as in the manifest

  /// The value as any node would have it.
  std::string without_identity(const Json& value) const {
    auto text = value.dump();
    for (const auto& address : addresses) text = replace_address(text, address, "0.0.0.1");
    return replace_text(text, name, "NODE");
  }
};

MirroredNode mirrored_node(const Json& node, const Client& api) {
  MirroredNode seen{string_in(node, "/metadata/name")};
  for (const auto& each : list_in(node, "/status/addresses"))
    if (string_in(each, "/type").ends_with("IP"))
      seen.addresses.push_back(string_in(each, "/address"));
  const auto suffix = "-" + seen.name;
  for (const auto& pod : api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + seen.name)) {
    auto name = string_in(pod, "/metadata/namespace") + "/" + string_in(pod, "/metadata/name");
    if (!value_in(pod, "/metadata/annotations").contains("kubernetes.io/config.mirror") ||
        !name.ends_with(suffix))
      continue;
    name.resize(name.size() - suffix.size());
    seen.pods[name] = pod;
    const auto command = pod_command(pod, "kube-apiserver").value_or(Words{});
    if (const auto address = flag_value(command, flag_names::advertise_address))
      seen.addresses.push_back(*address);
  }
  return seen;
}

/// Whether control planes differ in it without anybody's edit.
bool is_per_node(const PodItem& item, const std::string& component) {
  const auto rule = change_row(component, item.kind, item.name).rule;
  const auto mounted = string_in(item.value, "/volume/hostPath/path");
  return rule == ChangeRule::identity || rule == ChangeRule::made ||
         item.name.starts_with("metadata/") ||
         std::ranges::count(trust_folder_candidates(), mounted) > 0;
}

std::string item_name(const PodItem& item) {
  if (item.kind == Kind::flag) return "--" + item.name;
  if (item.kind == Kind::volume) return "volume " + item.name;
  return item.kind == Kind::environment ? "variable " + item.name : item.name;
}

/// A component that is down has no mirror pod, and in an upgrade the versions' flags differ.
Words edits_in(const std::string& component, const MirroredNode& other, const MirroredNode& own) {
  const auto theirs = other.pods.find("kube-system/" + component);
  const auto ours = own.pods.find("kube-system/" + component);
  if (theirs == other.pods.end() || ours == own.pods.end() ||
      image_tag(pod_image(theirs->second, component)) !=
          image_tag(pod_image(ours->second, component)))
    return {};
  const auto own_items = pod_items(ours->second, component);
  Words edits;
  for (const auto& item : pod_items(theirs->second, component)) {
    const auto& here = item_value(own_items, item.kind, item.name);
    if (item.value != here && other.without_identity(item.value) != own.without_identity(here) &&
        !is_per_node(item, component))
      edits.push_back(component + " " + item_name(item));
  }
  return edits;
}

Words edits_of(const MirroredNode& other, const MirroredNode& own) {
  Words edits;
  for (const char* component : kControlPlanePods)
    std::ranges::copy(edits_in(component, other, own), std::back_inserter(edits));
  for (const auto& [name, pod] : other.pods)
    if (!own.pods.contains(name) &&
        std::ranges::count(kControlPlanePods, name.substr(name.find('/') + 1)) == 0)
      edits.push_back("the static pod " + name);
  return edits;
}

}  // namespace

Words edits_of_other_control_planes(const std::string& node, const Client& api) {
  auto nodes = api.list(fmt::format("/api/v1/nodes?labelSelector={}", names::control_plane_label));
  std::erase_if(nodes, std::not_fn(is_control_plane_node));
  const auto is_own = [&](const Json& each) { return string_in(each, "/metadata/name") == node; };
  const auto found = std::ranges::find_if(nodes, is_own);
  if (nodes.size() < 2 || found == nodes.end()) return {};
  const auto own = mirrored_node(*found, api);
  Words sentences;
  for (const auto& each : nodes) {
    if (is_own(each)) continue;
    const auto other = mirrored_node(each, api);
    if (const auto edits = edits_of(other, own); !edits.empty())
      sentences.push_back(fmt::format(
          "the backup lacks what only {} has: {}; a restore onto new machines gives every control "
          "plane the manifests of {}",
          other.name, join(edits, ", "), node));
  }
  return sentences;
}

}  // namespace kcluster

#include "plan/machines/old_nodes.h"

#include <algorithm>
#include <span>

#include "base/json_in.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"
#include "plan/machines/marks.h"
#include "plan/machines/needed_images.h"

namespace kcluster {
namespace {

// By how their keys begin. The kubelet, the controllers or the pod network set them again.
constexpr std::string_view kMachineLabels[] = {"kubernetes.io/arch", "kubernetes.io/os",
                                               "kubernetes.io/hostname", "beta.kubernetes.io/",
                                               "feature.node.kubernetes.io/"};
constexpr std::string_view kMachineAnnotations[] = {"kcluster/",
                                                    "kubeadm.alpha.kubernetes.io/",
                                                    "node.alpha.kubernetes.io/",
                                                    "alpha.kubernetes.io/",
                                                    "volumes.kubernetes.io/",
                                                    "csi.volume.kubernetes.io/",
                                                    "nfd.node.kubernetes.io/",
                                                    "kubectl.kubernetes.io/",
                                                    "projectcalico.org/IP",
                                                    "projectcalico.org/Wireguard",
                                                    "projectcalico.org/Interfaces",
                                                    "projectcalico.org/VXLAN",
                                                    "flannel.alpha.coreos.com/",
                                                    "network.cilium.io/",
                                                    "io.cilium."};
constexpr std::string_view kMachineTaints[] = {"node.kubernetes.io/", "node.cloudprovider.",
                                               "node.cilium.io/", "ToBeDeletedByClusterAutoscaler",
                                               kMissingImagesTaint};

bool begins_with_any(std::string_view key, std::span<const std::string_view> prefixes) {
  return std::ranges::any_of(prefixes, [&](auto prefix) { return key.starts_with(prefix); });
}

Json without_keys(const Json& map, std::span<const std::string_view> prefixes) {
  auto kept = Json::object();
  for (const auto& [key, value] : map.items())
    if (key == kAppliedAnnotation || !begins_with_any(key, prefixes)) kept[key] = value;
  return kept;
}

bool is_role_label(const std::string& key, const Json& inheritance) {
  return is_control_plane_node(inheritance) &&
         (key == names::control_plane_label || key == names::exclude_balancers_label);
}

bool is_role_taint(const Json& taint) {
  return string_in(taint, "/key") == names::control_plane_label;
}

}  // namespace

Json inheritance_of(const Json& node) {
  Json kept{{"metadata",
             {{"labels", without_keys(value_in(node, "/metadata/labels"), kMachineLabels)},
              {"annotations",
               without_keys(value_in(node, "/metadata/annotations"), kMachineAnnotations)}}},
            {"spec", {{"taints", Json::array()}}}};
  for (auto taint : list_in(node, "/spec/taints")) {
    taint.erase("timeAdded");
    if (!begins_with_any(string_in(taint, "/key"), kMachineTaints))
      kept["spec"]["taints"].push_back(taint);
  }
  // A cordon of `kcluster reboot` would have ended with that reboot.
  if (value_in(node, "/spec/unschedulable") == true &&
      !value_in(node, "/metadata/annotations").contains("kcluster/cordoned-for-maintenance"))
    kept["spec"]["unschedulable"] = true;
  return kept;
}

std::vector<std::string> inherited_marks(const Json& inheritance) {
  std::vector<std::string> marks;
  for (const auto& [key, value] : value_in(inheritance, "/metadata/labels").items())
    if (!is_role_label(key, inheritance))
      marks.push_back("label " + key + "=" + string_in(value, ""));
  const auto& taints = list_in(inheritance, "/spec/taints");
  for (const auto& taint : taints)
    if (!is_role_taint(taint))
      marks.push_back("taint " + string_in(taint, "/key") + ":" + string_in(taint, "/effect"));
  if (is_control_plane_node(inheritance) &&
      std::none_of(taints.begin(), taints.end(), is_role_taint))
    marks.emplace_back("no control-plane taint");
  for (const auto& entry : value_in(inheritance, "/metadata/annotations").items())
    if (entry.key() != kAppliedAnnotation) marks.push_back("annotation " + entry.key());
  if (value_in(inheritance, "/spec/unschedulable") == true) marks.emplace_back("cordoned");
  return marks;
}

MachineSpec with_inherited_taints(MachineSpec spec, const Json& inheritance, const Json& applied) {
  auto node = inheritance;
  auto& taints = node["spec"]["taints"];
  if (is_control_plane_node(inheritance) != spec.control_plane) {
    taints.erase(std::remove_if(taints.begin(), taints.end(), is_role_taint), taints.end());
    if (spec.control_plane)
      taints.push_back({{"key", names::control_plane_label}, {"effect", "NoSchedule"}});
  }
  spec.taints = list_in(marked_node(node, spec, applied), "/spec/taints");
  return spec;
}

Json with_inheritance(Json node, const Json& inheritance) {
  for (const std::string part : {"labels", "annotations"})
    for (const auto& [key, value] : value_in(inheritance, "/metadata/" + part).items())
      if (!is_role_label(key, inheritance) && key != kAppliedAnnotation)
        node["metadata"][part].emplace(key, value);
  if (value_in(inheritance, "/spec/unschedulable") == true) node["spec"]["unschedulable"] = true;
  return node;
}

Json applied_marks_of(const SeenMachine& machine, const Survey& survey) {
  const auto& name = machine.spec.name;
  if (survey.inheritances.contains(name))
    return applied_marks(survey.records, name, survey.inheritances.at(name));
  return applied_marks(survey.records, name, machine.is_member() ? survey.nodes.at(name) : Json());
}

}  // namespace kcluster

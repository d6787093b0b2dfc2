#include "manifest/merge_kubelet.h"

#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/traits.h"
#include "manifest/merge.h"
#include "manifest/patches.h"

namespace kcluster {
namespace {

constexpr const char* kDriver = "cgroupDriver";
constexpr const char* kCgroupV1 = "failCgroupV1";
constexpr const char* kSocket = "containerRuntimeEndpoint";

std::string pointer_to(const LiveEdit& edit) {
  Json::json_pointer place;
  for (const auto& key : edit.path) place.push_back(key);
  return place.to_string();
}

bool is_removed_gate(const std::string& name, const Json& value, unsigned minor) {
  return !without_removed_gates(name + "=" + value.dump(), minor).removed.empty();
}

/// Of the gates that `listed` has.
Json without_removed_gates_of(const Json& listed, Json config, unsigned minor) {
  for (const auto& [name, value] : value_in(listed, "/featureGates").items())
    if (is_removed_gate(name, value, minor) && config.contains("featureGates"))
      config["featureGates"].erase(name);
  return config;
}

/// The cluster's settings, as far as the user has asked for them.
Json with_configuration(Json config, const KubeletPlan& plan) {
  const auto& node = plan.on_node;
  if (node.kept == KubeletEdits::none) config = plan.config;
  if (node.kept == KubeletEdits::unless_default)
    config = apply_difference({node.defaults, plan.config, config}).value;
  if (node.kept == KubeletEdits::unless_configured)
    config = apply_difference({node.defaults, plan.config, config}, OnConflict::take_after).value;
  config.merge_patch({{kDriver, node.config.value(kDriver, Json())}});
  // Kubernetes' release notes tell people to set this in the ConfigMap before the upgrade.
  if (!config.contains(kCgroupV1) && plan.config.value(kCgroupV1, Json()) == false &&
      does(Version{1, plan.minor}.text(), Trait::cgroup_v1_refused))
    config[kCgroupV1] = false;
  return config;
}

Json upgraded(const KubeletPlan& plan, const Json& patched) {
  const auto& node = plan.on_node;
  Json config = apply_difference({node.old_defaults, node.defaults, node.config}).value;
  config = with_configuration(std::move(config), plan);
  config.merge_patch(node.overrides);
  config = apply_difference({plan.config, patched, config}, OnConflict::take_after).value;
  config = without_removed_gates_of(node.config, std::move(config), plan.minor);
  if (config.value("featureGates", Json()).empty()) config.erase("featureGates");
  return config;
}

std::string why_not_kept(const std::string& place, const KubeletPlan& plan, const Json& patched) {
  if (value_in(patched, place) != value_in(plan.config, place))
    return "a patch of this command sets it";
  if (!value_in(plan.on_node.overrides, place).is_null()) return "the Machines file sets it";
  switch (plan.on_node.kept) {
    case KubeletEdits::none:
      return "--reset-manual-changes";
    case KubeletEdits::unless_configured:
      return "the phase kubelet-config, run alone, applies the cluster's configuration";
    case KubeletEdits::unless_default:
      return "the configuration sets it, the node has the default";
    case KubeletEdits::all:
      break;
  }
  return "the target version needs it on a machine with cgroup v1";
}

/// What kubeadm sets from the node itself, and a default that the node merely leaves out.
bool is_nobodys_choice(const LiveEdit& edit, const KubeletPlan& plan) {
  const auto& key = edit.path.front();
  const auto& live = edit.values.live;
  return (key == kSocket && plan.socket_is_local) ||
         (key == "resolvConf" && (live.is_null() || live == "/run/systemd/resolve/resolv.conf")) ||
         (live.is_null() && edit.values.after == value_in(plan.on_node.defaults, pointer_to(edit)));
}

ManualChange change_of(const LiveEdit& edit, const KubeletPlan& plan, const Json& patched,
                       const Json& merged) {
  const auto place = pointer_to(edit);
  const auto& node = plan.on_node;
  ManualChange change{"kubelet", ManualChange::Kind::other, join(edit.path, "."),
                      value_text(edit.values.after), value_text(edit.values.live)};
  change.kept = value_in(merged, place) == edit.values.live;
  change.is_conflict =
      change.kept && value_in(node.old_defaults, place) != value_in(node.defaults, place);
  if (edit.path.front() == "featureGates" &&
      is_removed_gate(edit.path.back(), edit.values.live, plan.minor)) {
    change.rule = ChangeRule::removed;
    change.why = "the target version does not start with it";
  } else if (!change.kept) {
    change.why = why_not_kept(place, plan, patched);
  } else if (change.name == kDriver) {
    change.rule = ChangeRule::identity;
    change.why = "it has to be that of the container runtime";
  }
  return change;
}

}  // namespace

MergedKubelet merge_kubelet(const KubeletPlan& plan) {
  const auto& node = plan.on_node;
  const Json patched = apply_patches(plan.config, targets::kubelet, plan.patches);
  MergedKubelet merged{node.config.is_object() ? upgraded(plan, patched) : patched, {}};
  const bool keeps_socket = !node.has_socket_flag && node.kept != KubeletEdits::none &&
                            !string_in(node.config, std::string("/") + kSocket).empty();
  if (plan.socket_is_local && !keeps_socket) merged.config[kSocket] = plan.cri_socket;
  if (!node.config.is_object()) return merged;
  // Without them in the reference, each removed gate is listed.
  const auto reference = without_removed_gates_of(patched, patched, plan.minor);
  for (const auto& edit : apply_difference({reference, reference, node.config}).edits)
    if (!is_nobodys_choice(edit, plan))
      merged.changes.push_back(change_of(edit, plan, patched, merged.config));
  return merged;
}

}  // namespace kcluster

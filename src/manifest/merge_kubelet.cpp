#include "manifest/merge_kubelet.h"

#include <algorithm>

#include "base/json_in.h"
#include "manifest/patches.h"

namespace kcluster {
namespace {

using Pointer = Json::json_pointer;

std::optional<std::string> text_of(const Json& value) {
  if (value.is_null()) return std::nullopt;
  return value.is_string() ? value.get<std::string>() : value.dump();
}

class KubeletMerge {
 public:
  explicit KubeletMerge(const KubeletPlan& plan)
      : plan_(plan), merged_{apply_patches(plan.config, targets::kubelet, plan.patches), {}} {}

  MergedKubelet run() {
    if (plan_.on_node.config.is_object()) visit(plan_.on_node.config, Pointer());
    return std::move(merged_);
  }

 private:
  void visit(const Json& value, const Pointer& place) {
    if (!value.is_object()) return settle(value, place.to_string());
    for (const auto& [key, child] : value.items()) visit(child, place / key);
  }

  /// kubeadm sets these from what it finds on the node.
  bool is_generated(const Json& value, const std::string& place) const {
    return value.is_null() || value == value_in(plan_.on_node.defaults, place) ||
           (place == "/containerRuntimeEndpoint" && plan_.socket_is_local) ||
           (place == "/resolvConf" && value == "/run/systemd/resolve/resolv.conf");
  }

  bool is_removed_gate(const Json& value, const std::string& place) const {
    const std::string gates = "/featureGates/";
    return place.starts_with(gates) &&
           !without_removed_gates(place.substr(gates.size()) + "=" + value.dump(), plan_.minor)
                .removed.empty();
  }

  /// "": it is kept.
  std::string why_not_kept(const std::string& place) const {
    const auto& on_node = plan_.on_node;
    const auto& configured = value_in(plan_.config, place);
    if (value_in(merged_.config, place) != configured) return "a patch of this command sets it";
    if (!value_in(on_node.overrides, place).is_null()) return "the Machines file sets it";
    if (on_node.kept == KubeletEdits::none) return "--reset-manual-changes";
    if (on_node.kept == KubeletEdits::unless_configured &&
        configured != value_in(on_node.defaults, place))
      return "the phase kubelet-config, run alone, applies the cluster's configuration";
    return {};
  }

  void settle(const Json& value, const std::string& place) {
    const auto& next = value_in(merged_.config, place);
    if (value == next || is_generated(value, place)) return;
    auto name = place.substr(1);
    std::ranges::replace(name, '/', '.');
    ManualChange change{"kubelet", ManualChange::Kind::other, name, text_of(next), text_of(value)};
    change.why = why_not_kept(place);
    if (is_removed_gate(value, place)) {
      change.rule = ChangeRule::removed;
      change.why = "the target version does not start with it";
    }
    change.kept = change.why.empty();
    if (change.kept) merged_.config[Pointer(place)] = value;
    merged_.changes.push_back(std::move(change));
  }

  const KubeletPlan& plan_;
  MergedKubelet merged_;
};

}  // namespace

MergedKubelet merge_kubelet(const KubeletPlan& plan) { return KubeletMerge(plan).run(); }

}  // namespace kcluster

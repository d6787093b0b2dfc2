#include "phases/etcd/undelete/order.h"

#include <algorithm>

#include "base/json_in.h"
#include "phases/etcd/objects/comparison.h"
#include "phases/etcd/undelete/services.h"

namespace kcluster {
namespace {

enum class Stage {
  retained_volumes,
  definitions,    ///< and namespaces
  foundations,    ///< volumes, accounts, roles, classes and tiers
  settings,       ///< claims, bindings, Secrets, policies, limits, and Services with old addresses
  owned_customs,  ///< an operator that finds these adopts them, instead of starting anew
  customs,        ///< and load balancers that take any free address
  pods,           ///< a controller that finds these adopts them
  controllers,
  admission,  ///< a new quota admits nothing at first, and neither does a webhook without its pods
};

bool is_among(const std::string& kind, std::initializer_list<const char*> kinds) {
  return std::ranges::count(kinds, kind) > 0;
}

Stage stage_of_builtin(const UndeleteStep& step) {
  const auto& saved = step.of->saved;
  const auto kind = saved.kind();
  if (is_among(kind, {"CustomResourceDefinition", "Namespace"})) return Stage::definitions;
  if (is_among(kind, {"Pod", "ReplicaSet"})) return Stage::pods;
  if (is_workload(saved)) return Stage::controllers;
  if (is_among(kind, {"ResourceQuota", "APIService"}) || kind.ends_with("WebhookConfiguration"))
    return Stage::admission;
  if (is_among(kind, {"PersistentVolume", "ServiceAccount", "Role", "ClusterRole"}) ||
      kind.ends_with("Class"))
    return Stage::foundations;
  if (kind == "Service" && string_in(saved.object, "/spec/type") == "LoadBalancer" &&
      annotation_in(step.object, address_request_of(saved)).empty() &&
      (outside_addresses(saved.object).empty() || !address_request_of(saved).empty()))
    return Stage::customs;
  return Stage::settings;
}

Stage stage_of_custom(const SavedObject& saved) {
  if (saved.resource.kind == "Tier") return Stage::foundations;
  if (is_guard(saved)) return Stage::settings;
  const bool is_owned = !list_in(saved.object, "/metadata/ownerReferences").empty();
  return is_owned ? Stage::owned_customs : Stage::customs;
}

}  // namespace

int stage_of(const UndeleteStep& step) {
  if (step.action == UndeleteStep::Action::retain) return static_cast<int>(Stage::retained_volumes);
  const auto& saved = step.of->saved;
  return static_cast<int>(saved.is_custom ? stage_of_custom(saved) : stage_of_builtin(step));
}

bool Prerequisites::include(const UndeleteStep& step) const {
  const auto& other = step.of->saved;
  if (&other == &saved_) return step.action == UndeleteStep::Action::retain;
  const bool is_beside = other.space().empty() || other.space() == saved_.space();
  if (!is_beside) return false;
  if (named_.contains({other.type(), other.name()})) return true;
  // An operator finds the claims and passwords of its resource by rules of its own.
  const bool is_operators = saved_.is_custom && !is_guard(saved_) && !saved_.space().empty();
  if (is_operators && is_among(other.kind(), {"PersistentVolumeClaim", "Secret"})) return true;
  return (is_operators || is_workload(saved_)) && is_guard(other);
}

}  // namespace kcluster

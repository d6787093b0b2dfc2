#pragma once
#include <set>
#include <string>
#include <utility>

#include "phases/etcd/objects/saved_object.h"

/// How objects belong together.
namespace kcluster {

/// Whether the cluster makes such an object again by itself, or needs none.
bool is_made_by_controller(const SavedObject& saved);

/// A built-in kind that starts pods.
bool is_workload(const SavedObject& saved);

/// Whether it restricts what pods may do: a network policy of any API group, or a LimitRange.
bool is_guard(const SavedObject& saved);

/// A type, as SavedObject::type() gives it, and a name.
using NeededObject = std::pair<std::string, std::string>;

/// What must exist before it: its namespace and definition, and the claims, volumes, Secrets,
/// ConfigMaps, accounts and Calico tiers that it names. Those with a namespace are in its own.
std::set<NeededObject> references_of(const SavedObject& saved);

inline constexpr const char* kClaimType = "persistentvolumeclaims";
inline constexpr const char* kDefinitionType = "customresourcedefinitions.apiextensions.k8s.io";

/// Whether it is a Secret into which Kubernetes writes a token of a ServiceAccount.
bool is_account_token(const Json& object);

}  // namespace kcluster

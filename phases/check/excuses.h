#pragma once
#include <optional>
#include <string>

#include "base/finding.h"
#include "kube/client.h"

/// What keeps a check from being made in a cluster that works.
namespace kcluster {

/// Why the kubelet does not run a test pod although nothing is broken: the node is full, or a
/// policy makes it pull an image that it cannot. "": that is not the case.
std::string why_test_pod_is_not_run(const Json& pod);

/// Whether the API server's refusal of a test object is the decision of a policy, a quota or RBAC.
bool is_denied_by_policy(const std::string& refusal);

/// A warning that names a NetworkPolicy which isolates pods with those labels in kube-system.
std::optional<Finding> isolating_policy(const Json& labels, const Client& api);

/// Whether another policy may allow what a NetworkPolicy denies to pods with those labels in
/// kube-system.
bool may_be_allowed_otherwise(const Json& labels, const Client& api);

}  // namespace kcluster

#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "base/finding.h"
#include "cri/cri.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "http/http.h"
#include "plan/preflight.h"
#include "ports/read_ports.h"

namespace kcluster {

/// A row of a command's visible table. The test returns nothing when all is well. A finding's name
/// is what --ignore-preflight-errors takes; it may be finer than the row's ("Port-6443" of "Port").
struct Check {
  std::string_view name, summary;
  std::vector<Finding> (*test)(const CheckPlan&, const ReadPorts&);
};

/// Thrown by a test that cannot be made, for a reason that another row reports or that is no fault.
struct NotChecked : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// What `init` looks at, in the order of the report.
std::span<const Check> init_checks();
/// What `join` looks at before it looks for the cluster, and what once it knows it.
std::span<const Check> join_checks();
std::span<const Check> joined_checks(NodeRole role);
/// Of a control plane whose etcd is external: what asks that etcd with its client files.
std::span<const Check> external_etcd_checks();
/// What `reset` looks at: kubeadm's one check.
std::span<const Check> reset_checks();
/// What an upgrade looks at before it changes anything: of the cluster, and of this control plane.
std::span<const Check> upgrade_checks();
/// Those of them that stand in the way whatever the target is, and of `upgrade node`, which has
/// none.
std::span<const Check> upgrade_node_checks();
/// Whether the target's kubelet would start on this node, and keep its static pods.
std::span<const Check> next_kubelet_checks();
/// Whether the kubelet of --final-version would start on this node.
std::span<const Check> final_kubelet_checks();

}  // namespace kcluster

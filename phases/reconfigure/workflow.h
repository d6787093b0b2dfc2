#pragma once
#include <optional>
#include <string>

#include "kube/client.h"
#include "phases/reconfigure/journal.h"
#include "phases/reconfigure/plan/change.h"
#include "workflow/confirm.h"
#include "workflow/runner.h"

/// What the commands that make a NodeChange share.
namespace kcluster {

struct ChangeOptions {
  bool yes = false;
  std::string timeout = "4m";
  /// For a change that drains the node.
  std::string drain_timeout = "5m", workload_timeout = {}, kubeconfig = {};
  bool force = false;
};

/// Of --timeout. Throws Error (exit usage).
Duration change_limit(const ChangeOptions& options);

/// Takes the node lock and finishes this command's interrupted change; returns it, if there was
/// one. Throws Error (exit usage) while another transaction is unfinished.
std::optional<NodeChange> resume_change(const ChangeOptions& options, Runner& runner);

/// An empty change of this node. Needs no API server.
NodeChange new_change(const ChangeOptions& options, std::size_t control_planes, Runner& runner);
std::size_t count_control_planes(const Client& api);

/// Throws Error (exit preflight) if the host was renamed, or the change would restart a kubelet
/// that cannot start again. It comes before a command's question, so that a dry run is refused too.
void refuse_unsafe_restart(const ChangeJournal& journal, const Ports& ports);

/// As run_change(), after that check.
void apply_change(const ChangeJournal& journal, Runner& runner);

}  // namespace kcluster

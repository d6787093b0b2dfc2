#pragma once
#include "base/report.h"
#include "node/access_keeper.h"

/// `kubeconfig user NAME`, `list` and `revoke`.
namespace kcluster {

/// A command's result, and its lines for the history.
struct AccessOutcome {
  Result result;
  std::vector<std::string> changes = {};
};

/// `cluster` says where the user reaches the API. `apply` is the command for remedies. The result's
/// words are the kubeconfig.
AccessOutcome issue_user_kubeconfig(const std::string& name, Seconds lifetime,
                                    const Kubeconfig& cluster, const std::string& apply,
                                    AccessKeeper& keeper, const Tell& sink);

/// `admin` is admin.conf, which shows the present CA.
Result credentials_result(const Kubeconfig& admin, const AccessKeeper& keeper);

/// Each is an ID or a name. Throws Error (exit usage) before any change if one names nothing.
AccessOutcome revoke_credentials(const std::vector<std::string>& who, bool dry_run,
                                 AccessKeeper& keeper);

}  // namespace kcluster

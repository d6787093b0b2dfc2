#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"

/// The objects that `init` creates, as `doctor`, `status` and `check` all judge them. What the user
/// may not read is left out. The functions throw as Client does.
namespace kcluster {

/// The names of the findings about the two add-ons.
inline constexpr const char* kDnsFinding = "DNS";
inline constexpr const char* kProxyFinding = "kube-proxy";

/// What creates an object.
enum class ObjectOwner { coredns, kube_proxy, kubeadm_config, kubelet_config, join, api_server };

struct MissingObject {
  ObjectOwner owner = ObjectOwner::coredns;
  std::string title;  ///< "DaemonSet kube-system/kube-proxy"
  bool is_service_account = false;
  Finding finding() const;
};

/// Those that are gone, although others show that the cluster had them, and nothing else does their
/// job.
std::vector<MissingObject> missing_objects(const Client& api);

std::optional<Finding> dns_scaled_to_zero(const Client& api);

/// An add-on whose pods do not fail, but whose objects keep it from serving.
std::vector<Finding> broken_addons(const Client& api);

/// All of the three, as findings.
std::vector<Finding> core_object_faults(const Client& api);

/// For each add-on, one of its pods that keeps crashing or cannot get its image.
std::vector<Finding> failing_addon_pods(const Client& api);

/// If that user is the administrator of admin.conf, and has lost its permissions.
std::optional<Finding> forbidden_administrator(const Kubeconfig& user, const Client& api);

}  // namespace kcluster

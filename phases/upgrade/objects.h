#pragma once
#include <memory>
#include <string>
#include <vector>

#include "base/event.h"
#include "host/files.h"
#include "http/memory_http.h"
#include "kube/client.h"
#include "phases/upgrade/plan/plan.h"
#include "plan/pods/manual_changes.h"

/// What an upgrade does to the cluster's objects: each gets the difference between the two versions
/// (manifest/merge.h), and one that is absent stays absent.
namespace kcluster {

enum class Addon { coredns, kube_proxy };
const char* addon_name(Addon addon);

struct UpgradedAddon {
  std::string image;                  ///< that it runs now; "": the cluster has no such addon
  std::vector<std::string> kept;      ///< see MergedObject
  std::vector<ManualChange> notable;  ///< likewise
};

/// Its old version is that of its image, so it also catches up with several upgrades.
UpgradedAddon upgrade_addon_objects(Addon addon, const UpgradePlan& plan, Client& api,
                                    const Tell& tell);

/// The Kubernetes version whose kubeadm wrote CoreDNS: `version`, unless the tags of CoreDNS or
/// kube-proxy show that the addons are behind.
std::string version_of_addons(const std::string& version, const std::string& coredns_tag,
                              const std::string& proxy_tag);
std::string usual_corefile(const CoreDnsPlan& plan);

void upgrade_stored_configuration(const UpgradePlan& plan, Client& api);
std::vector<ManualChange> upgrade_stored_kubelet(const UpgradePlan& plan, Client& api);

/// The only permission that any known version changes. A cluster of such a version lacks it too if
/// an older kubeadm has made its certificate, which then gets its rights from its group.
void grant_kubelet_access(const UpgradePlan& plan, const Files& files, Client& api);

struct ObjectsPreview {
  std::vector<std::string> addon_images;
  std::vector<ManualChange> notable;
  std::vector<Sent> sent;
};
/// Does all of these in memory, over a cluster that it only reads.
ObjectsPreview preview_objects(const UpgradePlan& plan, std::shared_ptr<const Http> cluster,
                               Patience patience = {});

}  // namespace kcluster

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/before_image.h"
#include "kubernetes/paths.h"
#include "node/cluster_objects.h"
#include "node/etcd/identity.h"
#include "node/reach.h"
#include "node/rest.h"
#include "node/stored_configuration.h"
#include "phases/upgrade/later_changes.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/rollout_order.h"
#include "phases/upgrade/table.h"
#include "workflow/undo_http.h"

namespace kcluster {
namespace {

/// The static pods whose files are not what they were: their manifests, or, with a certificate
/// changed, all.
std::vector<std::string> pods_to_replace(const std::vector<BeforeImage>& images,
                                         const AsidePlan& aside, const Files& files) {
  std::vector<std::string> changed;
  bool keys = false;
  for (const auto& image : images) {
    const bool is_file = image.stat && image.stat->kind == Stat::Kind::file;
    if (is_file && files.read(image.path) == image.bytes) continue;
    const auto component = component_of_manifest(image.path);
    if (!component.empty()) changed.push_back(component);
    keys = keys || (component.empty() && is_file && image.path.string().starts_with(paths::pki));
  }
  return keys ? aside.pods : changed;
}

bool is_noted(const std::string& component, const std::vector<BeforeImage>& images) {
  return std::any_of(images.begin(), images.end(), [&](const BeforeImage& image) {
    return component_of_manifest(image.path) == component;
  });
}

/// The version in an object that others have changed since, and that therefore stays. Whether the
/// object is one that has the version.
bool put_back_version(const std::string& object, const UpgradeSpec& spec, Client& api) {
  if (object == "configmaps kube-system/kubeadm-config") {
    change_configuration(api, [&](Json& root) {
      if (root["kubernetesVersion"] == spec.to) root["kubernetesVersion"] = spec.from;
    });
    return true;
  }
  if (object != "daemonsets kube-system/kube-proxy") return false;
  api.change(kProxyDaemonSet, [&](Json& daemons) {
    for (auto& container : daemons["spec"]["template"]["spec"]["containers"])
      if (const auto image = string_in(container, "/image"); image.ends_with("proxy:" + spec.to))
        container["image"] = image.substr(0, image.size() - spec.to.size()) + spec.from;
  });
  return true;
}

}  // namespace

void note_etcd_before_rollback(const UpgradePlan& plan, Files& files, const OpenEtcd& open) {
  const auto access = etcd_access_of(plan.etcd_client, files);
  if (!access) return;
  attempt([&] { renew_etcd_identity(etcd_notes::upgrade, *open(*access), files); });
}

void put_back_node(const UpgradePlan& plan, Files& files, System& system,
                   const std::function<std::shared_ptr<Cri>()>& runtime, const Dial& http, const Tell& sink) {
  recover(files, system);
  const auto images =
      with_later_changes(read_before_images(files, upgrade_folder::files), plan, files, sink);
  AsidePlan aside = plan.aside;
  aside.pods = pods_to_replace(images, plan.aside, files);
  const auto put = [&] {
    put_back(images, files);
    for (const auto& pod : aside.pods)  // one that restarts for its certificates alone
      if (!is_noted(pod, images)) put_back(aside, pod, files);
  };
  if (aside.pods.empty()) return put();
  exchange(aside, put, runtime, files, system, http, sink);
}

bool changed_anything(const Files& files) {
  return files.look(upgrade_folder::files) || files.look(upgrade_folder::objects);
}

void put_back_cluster(const UpgradePlan& plan, const Files& files, const Dial& dial,
                      const Tell& sink) {
  if (!files.look(upgrade_folder::objects)) return;
  const auto api = dial(strongest_endpoint(plan.api, files));
  Client client(api);
  // An add-on restarts when its configuration is back, and in the order of an upgrade.
  std::vector<std::string> last{"deployments", "daemonsets"};
  if (replaces_proxy_first(client)) std::ranges::reverse(last);
  for (const auto& left : put_back_objects(files, upgrade_folder::objects, *api, last)) {
    const bool partly = left.why == kChangedSince && put_back_version(left.name, plan.spec, client);
    tell(sink, {Event::Kind::warning, left.name,
                (partly ? "only its version was rolled back: " : "not rolled back: ") + left.why +
                    "; to see it: " + left.command});
  }
}

}  // namespace kcluster

#include "phases/reconfigure/found_changes.h"

#include "base/attempt.h"
#include "kube/manifest_folder.h"
#include "kube/pod_command.h"
#include "kube/renamed_host.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "plan/certs/renewal.h"
#include "status/health_probes.h"
#include "status/misplaced.h"

namespace kcluster {
namespace {

using Drifts = std::vector<Drift>;

void add_owner(const std::string& path, const std::optional<Misplaced>& found, Drifts& all) {
  if (!found) return;
  const auto* kind = path.ends_with(".conf") ? "kubeconfig" : "certificate";
  all.push_back({kind, path, path + ": " + found->fault + "\n", found->remedy});
}

/// Whose the certificates and kubeconfigs are that lie here.
void compare_owners(const Files& files, Drifts& all) {
  const auto command = attempt([&] { return component_command("kube-apiserver", files); });
  if (!command)
    return add_owner(paths::kubelet_conf,
                     misplaced("kubelet.conf", paths::kubelet_conf, CaKey::cluster, files), all);
  ClusterConfiguration cluster;
  const Path authority = flag_value(*command, flag_names::client_ca_file).value_or("");
  if (authority.has_parent_path()) cluster.certificates_dir = authority.parent_path();
  const auto plan = plan_renewal(cluster);
  for (const auto& row : plan.rows) add_owner(row.certificate, misplaced(plan, row, files), all);
}

}  // namespace

// The host's name first: it may explain the rest.
Drifts found_changes(const Files& files, const std::string& hostname) {
  Drifts all;
  if (const auto renamed = renamed_host(files, hostname))
    all.push_back({"node", renamed->registered, renamed->what() + "\n", renamed->remedy()});
  for (const auto& each : stray_manifests(files))
    all.push_back({"manifest", each.path, each.what() + "\n", "`" + each.remedy() + "`"});
  compare_owners(files, all);
  return all;
}

}  // namespace kcluster

#include "phases/upgrade/diff.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/yaml.h"
#include "http/memory_http.h"
#include "kube/kubeconfig.h"
#include "kubernetes/versions.h"
#include "manifest/static_pod.h"
#include "node/core_addons.h"
#include "node/reach.h"
#include "observe/upgrade_node.h"
#include "phases/init/upload_config.h"
#include "phases/upgrade/pods.h"
#include "plan/pods/control_plane.h"
#include "plan/pods/etcd.h"
#include "report/diff.h"
#include "report/manual_changes.h"
#include "report/objects.h"

namespace kcluster {
namespace {

struct ManifestDiff {
  std::string path, text;
  std::vector<ManualChange> changes;
};

/// Manifests that kubeadm's diff wants to be there.
ManifestDiff manifest_diff(const StaticPodPlan& pod, const UpgradeView& view, const PodsHere& here,
                           unsigned lines, const Files& files) {
  const auto path = manifest_path(pod.name);
  const auto before = files.read(path);
  if (!before) throw Error("there is no " + path, "run the command on a control plane");
  const auto after =
      upgraded_pod(pod, view.around.patches, here, view.config.cluster.kubernetes_version.text());
  const auto diff = unified_diff({path, *before}, {"new manifest", after.text}, lines);
  return {path, masked_diff(diff, first_mapping(*before, path).value_or(Json()), after.pod),
          after.changes};
}

std::vector<ManifestDiff> manifest_diffs(const UpgradeView& view, bool reset, unsigned lines,
                                         const Files& files) {
  const auto here = plan_pods_here(manifests_here(files), view.config, view.around, reset);
  const auto plan = plan_control_plane(view.config, view.around);
  std::vector<ManifestDiff> out;
  for (const auto* pod : {&plan.apiserver, &plan.controller_manager, &plan.scheduler})
    out.push_back(manifest_diff(*pod, view, here, lines, files));
  const auto etcd = plan_etcd(view.config, view.around);
  if (etcd.local) out.push_back(manifest_diff(etcd.pod, view, here, lines, files));
  return out;
}

void write_objects(const UpgradeView& view, Client& api) {
  const auto upload = plan_upload_config(view.config);
  upload_kubeadm_config(upload, api);
  upload_kubelet_config(upload, api);
  const auto dns = plan_coredns(view.config, view.around);
  if (dns.wanted) {
    upgrade_corefile(dns, api, {});
    upgrade_coredns(dns, api);
  }
  const auto proxy = plan_proxy(view.config, view.around);
  if (proxy.wanted) upgrade_proxy(proxy, api);
}

/// The wanted version, else the one that is configured: then it shows what differs from that.
std::string target(const UpgradeDiffConfig& wishes, const SeenUpgrade& seen) {
  const auto& given = wishes.kubernetes_version.empty() ? seen.configuration->kubernetes_version
                                                        : wishes.kubernetes_version;
  const auto& version = given.value();
  const auto minors = known_minors();
  if (version && find_minor(*version)) return version->text();
  throw Error(fmt::format("this kcluster does not support Kubernetes {}", given.text()),
              fmt::format("choose a version from v1.{} to v1.{}", minors.front().minor,
                          minors.back().minor),
              Exit::usage);
}

Result manifests_result(const std::vector<ManifestDiff>& manifests) {
  Json list = Json::array();
  std::string words;
  for (const auto& each : manifests) {
    list.push_back({{"path", each.path}, {"diff", each.text}});
    words += each.text;
  }
  return {"manifests", std::move(list), words};
}

Result changes_result(const std::vector<ManifestDiff>& manifests) {
  std::vector<ManualChange> all;
  for (const auto& each : manifests)
    all.insert(all.end(), each.changes.begin(), each.changes.end());
  return manual_changes_result(all);
}

Result objects_result(const std::vector<ObjectDiff>& objects) {
  Json list = Json::array();
  std::string words;
  for (const auto& each : objects) {
    list.push_back({{"object", each.title}, {"diff", each.text}});
    words += each.text;
  }
  return {"objects", std::move(list), words};
}

/// Written to memory over the cluster, which notes what would change.
std::vector<ObjectDiff> diffs_of_objects(const UpgradeView& view, const Kubeconfig& cluster,
                                         unsigned lines, const Ports& ports) {
  const auto memory = std::make_shared<MemoryHttp>(ports.http(endpoint(cluster)));
  Client api(memory);
  write_objects(view, api);
  return object_diffs(memory->sent(), lines);
}

}  // namespace

std::vector<Result> upgrade_diff_results(const SeenUpgrade& seen, const Kubeconfig& cluster,
                                         const std::string& version, const DiffView& shown,
                                         const Ports& ports) {
  const auto view = upgrade_view(seen, version, ports);
  const auto manifests =
      manifest_diffs(view, shown.reset_manual_changes, shown.context_lines, ports.files);
  return {manifests_result(manifests),
          objects_result(diffs_of_objects(view, cluster, shown.context_lines, ports)),
          changes_result(manifests)};
}

void report_upgrade_diff(const UpgradeRequest& options, Runner& runner) {
  Ports& ports = runner.ports();
  const auto wishes = read_upgrade_config(options, ports).diff;
  const auto cluster = read_kubeconfig(kubeconfig_path(options.kubeconfig, ports), ports.files);
  const auto seen = look_before_upgrade(cluster, ports);
  ports.report.results =
      upgrade_diff_results(seen, cluster, target(wishes, seen),
                           {wishes.context_lines, options.settings.reset_manual_changes}, ports);
}

}  // namespace kcluster

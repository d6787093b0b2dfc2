#include "phases/upgrade/diff.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/yaml.h"
#include "http/memory_http.h"
#include "kube/kubeconfig.h"
#include "kubernetes/versions.h"
#include "manifest/static_pod.h"
#include "node/reach.h"
#include "phases/upgrade/objects.h"
#include "phases/upgrade/pods.h"
#include "report/diff.h"
#include "report/manual_changes.h"
#include "report/objects.h"

namespace kcluster {
namespace {

struct ManifestDiff {
  std::string path, text;
  std::vector<ManualChange> changes;
};

/// In the order of kubeadm's diff, which wants all of them to be there.
std::vector<ManifestDiff> manifest_diffs(const UpgradePlan& plan, unsigned lines,
                                         const Files& files) {
  auto pods = upgraded_pods(plan);
  std::ranges::stable_partition(pods, [](const auto& pod) { return pod.component != "etcd"; });
  std::vector<ManifestDiff> out;
  for (const auto& pod : pods) {
    const auto path = manifest_path(pod.component);
    const auto before = files.read(path);
    if (!before) throw Error("there is no " + path, "run the command on a control plane");
    const auto diff = unified_diff({path, *before}, {"new manifest", pod.text}, lines);
    out.push_back({path, diff, pod.changes});
  }
  return out;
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

std::vector<Sent> preview_permissions(const UpgradePlan& plan, const Files& files,
                                      const std::shared_ptr<const Http>& cluster) {
  const auto memory = std::make_shared<MemoryHttp>(cluster);
  Client api(memory);
  grant_kubelet_access(plan, files, api);
  return memory->sent();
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

}  // namespace

std::vector<Result> upgrade_diff_results(const SeenUpgrade& seen, const Kubeconfig& cluster,
                                         const std::string& version, const DiffView& shown,
                                         const Ports& ports) {
  const auto plan =
      preview_plan(seen, version, {.reset_manual_changes = shown.reset_manual_changes}, ports);
  const auto manifests = manifest_diffs(plan, shown.context_lines, ports.files);
  const auto http = ports.http(endpoint(cluster));
  auto sent = preview_objects(plan, http).sent;
  std::ranges::copy(preview_permissions(plan, ports.files, http), std::back_inserter(sent));
  return {manifests_result(manifests),
          objects_result(object_diffs(sent, shown.context_lines)),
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

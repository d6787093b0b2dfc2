#include "phases/volumes/command.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubelet_access.h"
#include "kubernetes/paths.h"
#include "manifest/units.h"
#include "node/reach.h"
#include "node/timer_unit.h"
#include "phases/volumes/expire.h"

namespace kcluster {
namespace {

constexpr const char* kEachMinute = "minutely";
constexpr const char* kUnknownHistory = "cannot ask etcd whether the cluster was restored: ";

void install_expiry_timer(Ports& ports) {
  const std::vector<std::string> command{ports.system.facts().program, "expire-volumes",
                                         "--progress", "lines"};
  install_timer({expire_volumes_timer, volume_expiry_service(command),
                 volume_expiry_timer(kEachMinute), "run `kcluster expire-volumes` each minute"},
                ports.files, ports.system, ports.tell);
  ports.report.results.push_back(timer_result(expire_volumes_timer, kEachMinute, command));
}

/// A worker has only its kubelet's credentials, which may change no other Node.
Client open_cluster(bool is_control_plane, Runner& runner) {
  if (is_control_plane) return reach(paths::admin_conf, runner).api;
  const auto kubelet = kubelet_access(runner.observed().files);
  runner.reach(kubelet.endpoint);
  return Client(runner.ports().http(kubelet.endpoint));
}

void report_own_disk(const Ports& here, Client& api) {
  const auto report = measure_volume_disk(here.files, here.clock.now());
  api.change("/api/v1/nodes/" + kubelet_access(here.files).node,
             [&](Json& node) { set_disk_report(node, report); });
}

std::string etcd_cluster_id(const Ports& here) {
  std::vector<std::string> unseen;
  const auto open = etcd_here(here, unseen);
  if (!open) throw Error(kUnknownHistory + join(unseen, "; "), "kcluster doctor");
  const auto etcd = open(Seconds(30));
  std::string why;
  for (const auto& endpoint : etcd->endpoints()) {
    const auto status = attempt([&] { return etcd->status(endpoint); });
    if (status) return fmt::format("{:x}", status->cluster_id);
    why = status.why;
  }
  throw Error(kUnknownHistory + why, "kcluster doctor");
}

void report_removals(const std::vector<KeptVolume>& removed, Time now, Ports& ports) {
  Result result{"removed", Json::array(), removed.empty() ? "no volume is due\n" : ""};
  for (const auto& each : removed) {
    const auto& volume = each.volume;
    const bool is_early = each.until > now;
    const auto what = fmt::format("the deleted volume of {} on {}", volume.claim, volume.node);
    result.value.push_back({{"name", volume.name},
                            {"claim", volume.claim},
                            {"node", volume.node},
                            {"early", is_early}});
    result.words += fmt::format("{}: local-path removes {}\n", volume.name, what);
    if (is_early)
      tell(ports.tell, {Event::Kind::warning, volume.name,
                        fmt::format("{} goes early, because its disk has {} % free", what,
                                    each.free_percent.value_or(0))});
  }
  ports.report.results.push_back(result);
}

}  // namespace

void run_volume_expiry(const ExpireVolumesOptions& options, Runner& runner) {
  auto& ports = runner.ports();
  if (options.install_timer) return install_expiry_timer(ports);
  if (options.remove_timer) return remove_timer(expire_volumes_timer, ports.files, ports.system);
  const auto& here = runner.observed();
  const bool is_control_plane =
      here.files.look(Path(paths::manifests) / "kube-apiserver.yaml").has_value();
  auto api = open_cluster(is_control_plane, runner);
  // A fault of this node's kubelet must not keep the other nodes' volumes.
  const auto reported = attempt([&] { report_own_disk(here, api); });
  const auto now = ports.clock.now();
  if (is_control_plane)
    report_removals(expire_volumes([&] { return etcd_cluster_id(here); }, now, api), now, ports);
  if (!reported)
    throw Error("cannot report this node's free space: " + reported.why, "kcluster doctor");
}

}  // namespace kcluster

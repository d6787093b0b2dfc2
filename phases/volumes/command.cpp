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

/// With the kubelet's credentials, which may change no other Node.
void report_own_disk(Runner& runner) {
  const auto& here = runner.observed();
  const auto kubelet = kubelet_access(here.files);
  const auto report = measure_volume_disk(here.files, here.clock.now());
  runner.reach(kubelet.endpoint);
  Client(runner.ports().http(kubelet.endpoint))
      .change("/api/v1/nodes/" + kubelet.node, [&](Json& node) { set_disk_report(node, report); });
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

std::vector<KeptVolume> expire_from_control_plane(Runner& runner, Time now) {
  const auto& here = runner.observed();
  if (!here.files.look(Path(paths::manifests) / "kube-apiserver.yaml")) return {};
  auto cluster = reach(paths::admin_conf, runner);
  return expire_volumes([&] { return etcd_cluster_id(here); }, now, cluster.api);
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
  // A fault of this node's kubelet must not keep the other nodes' volumes.
  const auto reported = attempt([&] { report_own_disk(runner); });
  const auto now = ports.clock.now();
  report_removals(expire_from_control_plane(runner, now), now, ports);
  if (!reported)
    throw Error("cannot report this node's free space: " + reported.why, "kcluster doctor");
}

}  // namespace kcluster

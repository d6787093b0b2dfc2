#include "phases/monitor/round.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "phases/monitor/notify.h"
#include "phases/monitor/timer.h"
#include "phases/monitor/worker_report.h"
#include "status/findings/disk_space.h"
#include "status/findings/etcd_space.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

bool is_hourly_round(const ClusterStatus& status, Time now) {
  constexpr std::chrono::minutes kNearlyAnHour{55};
  return std::ranges::none_of(status.fill_history, [&](const auto& each) {
    return std::chrono::abs(now - each.second.back().time) < kNearlyAnHour;
  });
}

void note_sizes(const ClusterStatus& status, const std::shared_ptr<Http>& api, Ports& ports) {
  constexpr std::size_t kMostNodes = 100;
  auto fills = own_disks(status.node, ports.files);
  std::vector<std::string> others;
  for (const auto& node : status.nodes)
    if (node.ready && node.name != status.node && others.size() < kMostNodes)
      others.push_back(node.name);
  if (api) fills.merge(disks_of_nodes(others, Client(api)));
  if (const auto etcd = status.etcd ? etcd_fill(*status.etcd) : std::nullopt) fills["etcd"] = *etcd;
  note_fills(fills, ports.clock.now(), ports.files);
}

/// Only the leader's node does it, so that two control planes never do at once.
void defragment_if_unnoticed(const ClusterStatus& status, Ports& ports) {
  if (!status.etcd || !may_defragment_unnoticed(*status.etcd) ||
      !running_fleet_command(ports).empty() ||
      std::ranges::none_of(status.etcd->members, [&](const MemberHealth& each) {
        return each.leads() &&
               (each.member.name == status.node || status.etcd->members.size() == 1);
      }))
    return;
  const auto outcome = ports.system.run({ports.system.facts().program, "etcd", "defrag"});
  if (outcome.exit != 0)
    throw Error("etcd could not be defragmented: " + std::string(trim(outcome.err)),
                "kcluster etcd defrag");
  tell(ports.tell, {Event::Kind::notice, "etcd", std::string(trim(outcome.out))});
}

}  // namespace

void run_monitor_round(const ClusterStatus& status, Ports& ports) {
  const auto kubeconfig = monitor_kubeconfig(ports.files);
  if (!ports.files.look(kubeconfig) || status.node.empty())
    throw Error("the monitor runs as root on a control plane", "kcluster status", Exit::usage);
  std::shared_ptr<Http> api;
  if (!status.endpoint.empty()) {
    auto server = endpoint(read_kubeconfig(kubeconfig, ports.files));
    server.url = status.endpoint;
    api = ports.http(server);
  }
  if (has_workers_monitor(ports.files)) {
    if (api) publish_worker_report(status, ports.clock.now(), Client(api));
    return;
  }
  const auto notified =
      attempt([&] { notify_of_news(status, stored_monitor_settings(ports.files), api, ports); });
  if (is_hourly_round(status, ports.clock.now())) {
    note_sizes(status, api, ports);
    defragment_if_unnoticed(status, ports);
  }
  if (!notified) throw Error(notified.why, "check `notify` in the Machines file");
}

}  // namespace kcluster

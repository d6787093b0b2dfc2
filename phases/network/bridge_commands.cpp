#include "phases/network/bridge_commands.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "kube/kubelet_access.h"
#include "manifest/static_pod.h"
#include "node/api.h"
#include "phases/network/bridge.h"

namespace kcluster {
namespace {

struct SyncedBridge {
  BridgePlan plan;
  BridgeWork work;
};

SyncedBridge sync_as_kubelet(Duration limit, Runner& runner) {
  auto& ports = runner.ports();
  const auto access = kubelet_access(ports.files);
  Client api(runner.observed().http(access.endpoint),
             {&ports.clock, std::chrono::duration_cast<Millis>(limit)});
  const BridgePlan plan{access.node, ports.system.facts().program, limit};
  auto work = sync_bridge(plan, api, ports.files, ports.system, ports.clock, ports.tell);
  if (!runner.dry_run()) announce_tunnel(plan.node, work, api);
  ports.report.results.push_back(bridge_result(plan, work));
  return {plan, std::move(work)};
}

}  // namespace

void sync_own_bridge(Runner& runner, const ShowResult& show) {
  sync_as_kubelet(Duration(0), runner);
  show();
}

void install_own_bridge(Runner& runner, const ShowResult& show) {
  auto& ports = runner.ports();
  const auto [plan, work] = sync_as_kubelet(std::chrono::minutes(1), runner);
  keep_bridge(plan, ports.files, ports.system, ports.tell);
  show();
  if (work.findings.empty()) return;
  throw Error(fmt::format("not all pods can be reached from this node: {} pod ranges were skipped",
                          work.findings.size()),
              "follow the warnings; pods on the other nodes are reachable");
}

void remove_own_bridge(Runner& runner, const ShowResult& show) {
  auto& ports = runner.ports();
  remove_bridge(ports.files, ports.system, ports.tell);
  ports.report.results.push_back(left_of_bridge(ports.system.facts()));
  show();
}

void replace_bridge_timer(Runner& runner) {
  auto& ports = runner.ports();
  if (!has_bridge_timer(ports.files)) return;
  const auto replaced = attempt([&] {
    if (ports.files.look(manifest_path("kube-apiserver"))) {
      auto admin = own_client(ports);
      let_nodes_watch_nodes(admin);
    }
    keep_bridge({"", ports.system.facts().program}, ports.files, ports.system, ports.tell);
  });
  if (!replaced)
    tell(ports.tell, {Event::Kind::warning, "pod network",
                      "its timer was not replaced with the service that watches: " + replaced.why});
}

}  // namespace kcluster

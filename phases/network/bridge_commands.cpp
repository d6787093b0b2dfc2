#include "phases/network/bridge_commands.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "kube/kubelet_access.h"
#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "manifest/static_pod.h"
#include "node/api.h"
#include "node/rest.h"
#include "observe/bridge_pods.h"
#include "observe/node.h"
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

/// A runtime releases a pod with the node's first CNI configuration. If that is already another
/// network's, our rules stay, and keep sending the pod's host ports to its old address.
void release_host_ports(Ports& ports) {
  constexpr const char* kRelease = R"(echo '{"cniVersion": "1.0.0", "name": "kcluster",
    "type": "portmap", "runtimeConfig": {"portMappings": [{"hostPort": 1, "containerPort": 1}]}}' |
    PATH=/opt/cni/bin:/usr/lib/cni:/usr/libexec/cni:$PATH CNI_COMMAND=DEL CNI_CONTAINERID=$0 \
    CNI_IFNAME=eth0 CNI_PATH=/ portmap)";
  for (const auto& id : sandboxes_on_bridge(ports.files))
    if (const auto outcome = ports.system.run({"sh", "-c", kRelease, id}); outcome.exit != 0)
      tell(ports.tell, {Event::Kind::warning, "pod network",
                        fmt::format("host ports may not work until this node reboots: {}",
                                    trim(outcome.out + outcome.err))});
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

void remove_own_bridge_and_pods(Runner& runner, const ShowResult& show) {
  constexpr unsigned kGrace = 30;  // seconds, as a pod has by default
  auto& ports = runner.ports();
  const AsidePlan plan{
      {}, paths::restart_aside, kubelet_socket(ports.files), ports.system.facts().program, kGrace};
  const auto remove_all = [&] {
    release_host_ports(ports);
    remove_bridge(ports.files, ports.system, ports.tell);
    if (has_bridge_interface(ports.system.facts()))
      if (const auto outcome = ports.system.run({"ip", "link", "delete", kBridgeInterface});
          outcome.exit != 0)
        throw Error(fmt::format("cannot delete {}: {}", kBridgeInterface, trim(outcome.err)),
                    "install iproute2, and run the same command again");
    ports.files.remove_tree(cni::bridge_addresses);
  };
  with_pods_removed(
      plan, [&](const Cri& runtime) { return pods_on_bridge(ports.files, runtime); }, remove_all,
      [&] { return ports.cri(plan.cri_socket); }, ports.files, ports.system, ports.tell);
  ports.report.results.push_back(left_of_bridge(runner.dry_run() ? Facts() : ports.system.facts()));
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

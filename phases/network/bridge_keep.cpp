#include <string>

#include "kubernetes/paths.h"
#include "kubernetes/pod_networks.h"
#include "manifest/units.h"
#include "node/timer_unit.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "phases/network/forward_rules.h"

namespace kcluster {
namespace {

constexpr const char* kUnits = "kcluster-pod-network";
constexpr const char* kOldTimer = "kcluster-pod-network.timer";

}  // namespace

void keep_bridge(const BridgePlan& plan, Files& files, System& system, const Tell& sink) {
  install_service(kUnits, keeper_service(plan.program),
                  "keep `kcluster pod-network sync --watch` running", files, system, sink);
}

bool has_bridge_timer(const Files& files) {
  return files.look(Path(paths::systemd_units) / kOldTimer).has_value();
}

bool has_bridge_parts(const Files& files, const Facts& facts) {
  return files.look(paths::cni_config) || files.look(cni::bridge_addresses) ||
         files.look(Path(paths::systemd_units) / (std::string(kUnits) + ".service")) ||
         has_bridge_interface(facts);
}

void remove_bridge(Files& files, System& system, const Tell& sink) {
  remove_timer(kUnits, files, system);
  files.remove(paths::cni_config);
  for (const auto& route : system.pod_routes()) {
    system.remove_pod_route(route);
    tell(sink, {Event::Kind::did, route.pods.text(), "removed the route to"});
  }
  if (system.tunnel()) system.set_tunnel(std::nullopt);
  if (!system.masquerades().empty()) system.set_masquerades({});
  remove_pod_traffic_rules(system);
  remove_firewall(files, system, sink);
}

}  // namespace kcluster

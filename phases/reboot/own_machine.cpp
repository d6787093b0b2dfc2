#include "phases/reboot/own_machine.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kube/renamed_host.h"
#include "kubernetes/paths.h"
#include "kubernetes/readiness.h"
#include "manifest/units.h"
#include "node/drain.h"

namespace kcluster {
namespace {

constexpr const char* kBootId = "/proc/sys/kernel/random/boot_id";
constexpr const char* kUncordonUnit = "kcluster-uncordon.service";

Path uncordon_unit_path() { return Path(paths::systemd_units) / kUncordonUnit; }

}  // namespace

std::string own_machine(Members& members) {
  const auto boot = members.here.files.read(kBootId).value_or("");
  const auto addresses = members.here.system.facts().addresses;
  for (const auto& machine : members.survey.machines)
    if (machine.facts && !boot.empty() &&
        std::ranges::count(addresses, machine.spec.address, &Facts::Address::ip) > 0 &&
        members.fleet.at(machine.spec.name).read(kBootId) == boot)
      return machine.spec.name;
  return {};
}

void install_uncordon_unit(Ports& ports) {
  ports.files.write(uncordon_unit_path(),
                    uncordon_service({ports.system.facts().program, "recover", "--uncordon"}),
                    {0644});
  ports.system.unit(kUncordonUnit, UnitAction::enable);
}

void uncordon_after_boot(Ports& ports) {
  const auto name = required(registered_name(ports.files), "this machine is in no cluster");
  const bool is_control_plane = ports.files.look(paths::admin_conf).has_value();
  const auto user =
      read_kubeconfig(is_control_plane ? paths::admin_conf : paths::kubelet_conf, ports.files);
  Client api(ports.http(endpoint(user)));
  const std::string boot(trim(ports.files.read(kBootId).value_or("")));
  ports.clock.await("this node to be ready", std::chrono::minutes(15), [&] {
    const auto node = attempt([&] { return api.get("/api/v1/nodes/" + name).value_or(Json()); });
    if (!node) return std::optional(node.why);
    if (string_in(*node, "/status/nodeInfo/bootID") == boot) return unready(*node);
    return std::optional<std::string>("its kubelet has not reported since the boot");
  });
  uncordon_after_maintenance(name, api);
  forget_moved_workloads(name, api);
  if (is_control_plane) try_to_spread_dns(api, ports.clock, ports.tell);
  if (!ports.files.look(uncordon_unit_path())) return;
  ports.system.unit(kUncordonUnit, UnitAction::disable);
  ports.files.remove(uncordon_unit_path());
}

}  // namespace kcluster

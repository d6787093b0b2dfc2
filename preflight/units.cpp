#include <fmt/format.h>

#include "base/attempt.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

bool starts_at_boot(const std::string& state) {
  return state == "enabled" || state == "static" || state == "generated" || state == "alias" ||
         state == "enabled-runtime" || state == "indirect";
}

}  // namespace

Findings check_kubelet_unit(const CheckPlan& plan, const ReadPorts& look) {
  const auto state = look.system.unit_file_state("kubelet.service");
  if (!state)
    return {error("Service-kubelet", "there is no systemd unit kubelet.service",
                  "install the kubelet's package, which contains it: " + install_kubelet(plan))};
  if (starts_at_boot(*state)) return {};
  if (state->starts_with("masked"))
    return {error("Service-kubelet", "kubelet.service is masked, so systemd refuses to start it",
                  "`systemctl unmask kubelet && systemctl enable kubelet`")};
  return {warning(
      "Service-kubelet",
      fmt::format("kubelet.service is {}, so the kubelet would not start after a reboot", *state),
      "`systemctl enable kubelet`")};
}

Findings check_firewall(const CheckPlan& plan, const ReadPorts& look) {
  // Without systemd there is no firewalld either; Service-kubelet tells of that.
  const auto active = attempt([&] { return look.system.active("firewalld.service"); });
  if (!active) throw NotChecked("systemd does not respond");
  if (!*active) return {};
  std::string open;
  for (const auto& need : plan.ports) open += fmt::format(" --add-port={}/tcp", need.port);
  return {warning("Firewalld", "firewalld is active and may block the cluster's ports",
                  fmt::format("`firewall-cmd --permanent{} && firewall-cmd --reload`", open))};
}

}  // namespace kcluster

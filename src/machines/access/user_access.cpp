#include "machines/access/user_access.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/text.h"
#include "kubernetes/api_balancer.h"
#include "plan/machines/differences.h"
#include "plan/pods/static_pod.h"
#include "status/responding.h"

namespace kcluster {
namespace {

struct AccessCandidate {
  std::string node;  ///< "": the cluster's endpoint
  Kubeconfig kubeconfig;
  bool responds = false;
};

/// It may be an alias of ssh's configuration.
std::string host_behind(const SshTarget& target, const System& system) {
  constexpr std::string_view kSetting = "hostname ";
  const auto settings = attempt([&] { return system.ask({"ssh", "-G", "--", target.host}).out; });
  for (const auto& line : split(settings.value.value_or(""), '\n'))
    if (line.starts_with(kSetting)) return line.substr(kSetting.size());
  return target.host.substr(target.host.find('@') + 1);
}

bool has_other_ssh_host(const MachineSpec& machine) {
  return machine.control_plane && machine.ssh.host != machine.address;
}

/// In the order of preference. Every API server's certificate has the name "kubernetes", so none
/// has to be issued again for an address outside.
std::vector<AccessCandidate> access_candidates(const Kubeconfig& admin, const MachinesFile& file,
                                               const System& system) {
  std::vector<AccessCandidate> all;
  if (admin.server != api_balancer::url) all.push_back({"", admin});
  for (const auto& machine : file.machines) {
    if (!machine.control_plane) continue;
    auto config = admin;
    config.server = "https://" + api_server_of(file, machine);
    all.push_back({machine.name, config});
    if (!has_other_ssh_host(machine)) continue;
    config.server = "https://" + host_port(host_behind(machine.ssh, system),
                                           file.config.init.local_api.bind_port);
    config.server_name = "kubernetes";
    all.push_back({machine.name, config});
  }
  return all;
}

void try_candidates(std::vector<AccessCandidate>& all, const Dial& dial) {
  std::vector<Endpoint> servers;
  for (const auto& each : all) servers.push_back(endpoint(each.kubeconfig));
  for (const auto i : responding_endpoints(std::move(servers), dial)) all[i].responds = true;
}

}  // namespace

UserAccess find_user_access(const Kubeconfig& admin, const MachinesFile& file, const Ports& here) {
  if (admin.server != api_balancer::url && std::ranges::none_of(file.machines, has_other_ssh_host))
    return {admin};
  auto all = access_candidates(admin, file, here.system);
  try_candidates(all, here.http);
  const auto first = std::ranges::find(all, true, &AccessCandidate::responds);
  const auto chosen = first == all.end() ? all.front() : *first;
  UserAccess access{chosen.kubeconfig};
  if (!chosen.responds)
    access.warning = fmt::format(
        "no API server responds to this machine, so kubectl will not work from here until it can "
        "reach {}, "
        "or port {} of a control plane's ssh.host",
        chosen.kubeconfig.server, file.config.init.local_api.bind_port);
  if (chosen.node.empty()) return access;
  // One that is down now will respond the way that the others do.
  std::ranges::stable_sort(all, std::greater(), [&](const AccessCandidate& each) {
    return std::pair(each.responds, each.kubeconfig.server_name == chosen.kubeconfig.server_name);
  });
  for (const auto& each : all)
    if (!each.node.empty()) access.control_planes.try_emplace(each.node, each.kubeconfig);
  if (access.control_planes.size() < 2) access.control_planes.clear();
  return access;
}

}  // namespace kcluster

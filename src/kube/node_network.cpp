#include "kube/node_network.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "kubernetes/pod_networks.h"

namespace kcluster {

std::vector<std::string> cni_configurations(const Files& files) {
  const auto listed = attempt([&] { return files.list(cni::directory); });
  auto names = listed && *listed ? **listed : std::vector<std::string>{};
  std::erase_if(names, [](const std::string& name) {
    return !name.ends_with(".conf") && !name.ends_with(".conflist") && !name.ends_with(".json");
  });
  return names;
}

std::vector<Cidr> machine_networks(const Facts& facts) {
  std::vector<Cidr> networks;
  for (const auto& address : facts.addresses) {
    const auto network = parse_cidr(fmt::format("{}/{}", address.ip, address.prefix));
    if (network && !address.loopback && !is_pod_interface(address.interface))
      networks.push_back(*network);
  }
  return networks;
}

}  // namespace kcluster

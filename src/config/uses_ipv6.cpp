#include "config/uses_ipv6.h"

#include <algorithm>

namespace kcluster {

bool uses_ipv6(const MachinesFile& file) {
  const auto is_ipv6 = [](const std::string& text) { return text.find(':') != std::string::npos; };
  const auto& networking = file.config.cluster.networking;
  return is_ipv6(networking.pod_subnet.text()) || is_ipv6(networking.service_subnet.text()) ||
         std::ranges::any_of(file.machines, is_ipv6, &MachineSpec::address);
}

}  // namespace kcluster

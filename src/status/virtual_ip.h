#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

/// This node's part in the virtual IP (node/endpoint/virtual_ip.h).
struct VirtualIp {
  std::string address, own;
  /// The other control planes' addresses, each with the time at which it left the cluster, or "".
  std::map<std::string, std::string> peers;
};
Path virtual_ip_state_path();
std::optional<VirtualIp> read_virtual_ip(const Files& files);
bool has_address(const std::string& address, const System& system);

/// Who holds the address on this machine's segment: its own host name, the others' MAC addresses.
/// For IPv6 only this machine is seen.
std::vector<std::string> holders_of(const std::string& address, const System& system);
Finding held_several_times(const std::string& address, const std::vector<std::string>& holders);
/// nullopt unless this control plane has a virtual IP, and several machines hold it.
std::optional<Finding> virtual_ip_conflict(const Files& files, const System& system);

}  // namespace kcluster

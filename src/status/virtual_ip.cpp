#include "status/virtual_ip.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/text.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

std::optional<Finding> find_conflict(const Files& files, const System& system) {
  const auto ip = read_virtual_ip(files);
  if (!ip || holders_of(ip->address, system).size() < 2) return std::nullopt;
  const auto holders =
      holders_of(ip->address, system);  // a handover may have passed between two replies
  if (holders.size() < 2) return std::nullopt;
  return held_several_times(ip->address, holders);
}

}  // namespace

Path virtual_ip_state_path() { return Path(paths::state) / "virtual-ip.json"; }

std::optional<VirtualIp> read_virtual_ip(const Files& files) {
  const auto root = parse_json(files.read(virtual_ip_state_path()).value_or(""));
  VirtualIp ip{string_in(root, "/address"), string_in(root, "/own")};
  for (const auto& [peer, left] : value_in(root, "/peers").items())
    ip.peers[peer] = string_in(left, "");
  return ip.address.empty() ? std::nullopt : std::optional(ip);
}

bool has_address(const std::string& address, const System& system) {
  return std::ranges::any_of(system.facts().addresses, [&](const auto& each) {
    return parse_ip(each.ip) == parse_ip(address);
  });
}

std::vector<std::string> holders_of(const std::string& address, const System& system) {
  const auto facts = system.facts();
  const auto ip = parse_ip(address);
  // An address without a subnet may be on a dummy link, as in kube-proxy's IPVS mode.
  const auto beside = std::ranges::find_if(facts.addresses, [&](const Facts::Address& each) {
    const auto subnet = parse_cidr(fmt::format("{}/{}", each.ip, each.prefix));
    return ip && subnet && subnet->host_bits() > 0 && subnet->contains(*ip);
  });
  if (beside == facts.addresses.end()) return {};
  auto holders = system.other_holders(beside->interface, address);
  if (has_address(address, system)) holders.insert(holders.begin(), facts.hostname);
  return holders;
}

Finding held_several_times(const std::string& address, const std::vector<std::string>& holders) {
  return {Finding::Weight::error, "virtual IP", "",
          fmt::format("{} machines hold the virtual IP {} ({}): a firewall drops VRRP, or "
                      "another host has that address",
                      holders.size(), address, join(holders, ", ")),
          "on each control plane: `iptables -I INPUT -p 112 -j ACCEPT`, and allow IP "
          "protocol 112 between them in your firewall's configuration"};
}

std::optional<Finding> virtual_ip_conflict(const Files& files, const System& system) {
  // only root may read the state and send ARP probes
  return attempt([&] { return find_conflict(files, system); }).value.value_or(std::nullopt);
}

}  // namespace kcluster

#include "status/replaced.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/parallel.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kubernetes/paths.h"
#include "plan/pods/static_pod.h"
#include "status/health_probes.h"
#include "status/virtual_ip.h"

namespace kcluster {
namespace {

constexpr Seconds kReplacedResponds{2};
constexpr std::int64_t kLeastRestoreBump = 1'000'000'000;

Path replaced_note() { return Path(paths::etcd_restore) / "replaced.json"; }

Json read_replaced(const Files& files) {
  const auto note = parse_json(files.read(replaced_note()).value_or(""));
  return note.is_object() ? note : Json::object();
}

/// The API server at that address, as this control plane's administrator.
std::shared_ptr<Http> api_server_at(const std::string& address, const ReadPorts& ports) {
  const auto own = component_probe("kube-apiserver", {}, {}, ports.files).endpoint.url;
  auto server = endpoint(read_kubeconfig(paths::admin_conf, ports.files));
  server.url = "https://" + host_port(address, url_port(own));
  server.timeout = kReplacedResponds;
  return ports.http(server);
}

/// Throws unless it responds.
Json node_list_at(const std::string& address, const ReadPorts& ports) {
  return required(Client(api_server_at(address, ports)).get("/api/v1/nodes"), "it lists no nodes");
}

std::int64_t revision_of(const Json& list) {
  const auto text = string_in(list, "/metadata/resourceVersion");
  std::int64_t revision = 0;
  std::from_chars(text.data(), text.data() + text.size(), revision);
  return revision;
}

bool node_has_address(const Json& node, const std::function<bool(const std::string&)>& matches) {
  const auto& addresses = list_in(node, "/status/addresses");
  return std::any_of(addresses.begin(), addresses.end(), [&](const Json& each) {
    return parse_ip(string_in(each, "/address")) && matches(string_in(each, "/address"));
  });
}

/// Its replacement may have the same name, but not the same address.
bool lists_this_machine(const Json& nodes, const ReadPorts& ports) {
  const auto name = kubelet_access(ports.files).node;
  const auto is_own = [&](const std::string& address) {
    return has_address(address, ports.system);
  };
  for (const auto& node : list_in(nodes, "/items"))
    if (string_in(node, "/metadata/name") == name)
      return node_has_address(node, is_own) || list_in(node, "/status/addresses").empty();
  return false;
}

bool is_held_by_peer(const VirtualIp& ip, const std::string& holder, const System& system) {
  return std::ranges::any_of(ip.peers, [&](const auto& peer) {
    return std::ranges::count(holders_of(peer.first, system), holder) > 0;
  });
}

}  // namespace

void note_replaced_control_planes(const std::map<std::string, std::string>& replaced,
                                  Files& files) {
  auto note = read_replaced(files);
  for (const auto& [address, name] : replaced)
    if (const auto ip = parse_ip(address)) note[ip->text()] = name;
  if (note.empty()) return;
  files.make_dir(paths::etcd_restore, 0700);
  files.write(replaced_note(), note.dump(2, ' ', false, Json::error_handler_t::replace) + "\n",
              {0600});
}

std::vector<Finding> returned_control_planes(const Client& api, const ReadPorts& ports) {
  constexpr std::size_t kAtOnce = 16;
  const auto note = read_replaced(ports.files);
  if (note.empty()) return {};
  const auto nodes = api.list("/api/v1/nodes");
  std::vector<std::string> addresses;
  for (const auto& entry : note.items()) {
    const auto is_it = [&](const std::string& address) { return address == entry.key(); };
    const auto is_there = [&](const Json& node) { return node_has_address(node, is_it); };
    if (std::ranges::none_of(nodes, is_there)) addresses.push_back(entry.key());
  }
  in_parallel(addresses.size(), kAtOnce, [&](std::size_t i) {
    if (!attempt([&] { return api_server_at(addresses[i], ports)->get("/livez"); }))
      addresses[i].clear();
  });
  std::vector<Finding> faults;
  for (const auto& address : addresses)
    if (!address.empty())
      faults.push_back(
          {Finding::Weight::error, "replaced control plane", "",
           fmt::format("{} at {}, which a restore left out, runs as a second cluster with the "
                       "same CAs",
                       string_in(note.at(address), ""), address),
           "if this cluster has taken its place, shut that machine down, or there: `kcluster "
           "reset`"});
  return faults;
}

std::optional<Finding> foreign_virtual_ip(const ReadPorts& ports) {
  const auto ip = read_virtual_ip(ports.files);
  if (!ip || has_address(ip->address, ports.system)) return std::nullopt;
  const auto holders = holders_of(ip->address, ports.system);  // ARP finds none of IPv6
  if (holders.empty() && ip->address.find(':') == std::string::npos) return std::nullopt;
  const auto theirs = attempt([&] { return node_list_at(ip->address, ports); });
  if (!theirs) {
    if (holders.empty() || is_held_by_peer(*ip, holders.front(), ports.system)) return std::nullopt;
    return Finding{Finding::Weight::error, "virtual IP", "",
                   fmt::format("this node does not take the virtual IP {}, because a machine that "
                               "it does not know holds it ({})",
                               ip->address, join(holders, ", ")),
                   "if a restore has replaced this node, shut it down; else give that machine "
                   "another address"};
  }
  if (lists_this_machine(*theirs, ports)) return std::nullopt;
  const auto ours = attempt([&] { return node_list_at(ip->own, ports); });
  if (ours && revision_of(*ours) - revision_of(*theirs) >= kLeastRestoreBump) return std::nullopt;
  return Finding{Finding::Weight::error, "replaced control plane", "",
                 fmt::format("this node was replaced: the cluster at the virtual IP {} has the "
                             "same CAs, but no node with this name and address",
                             ip->address),
                 "shut this machine down; to use it again: `kcluster reset`, then join it"};
}

}  // namespace kcluster

#include "node/endpoint/virtual_ip.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kube/objects.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "kubernetes/readiness.h"
#include "kubernetes/virtual_ip.h"
#include "manifest/template.h"
#include "manifest/units.h"
#include "node/cluster_objects.h"
#include "node/endpoint/api_forwarding.h"
#include "node/timer_unit.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

constexpr const char* kName = "kcluster-virtual-ip";
constexpr const char* kUnit = virtual_ip_units::service;
constexpr const char* kSync = virtual_ip_units::sync;
constexpr const char* kOwn = "/metadata/annotations/kcluster~1vrrp-address";
constexpr const char* kPeers = "/metadata/annotations/kcluster~1vrrp-peers";
// A removed node that stopped hearing the holder before it noticed would claim the address.
constexpr std::chrono::hours kFarewell{1};

Path config_path() { return Path(paths::state) / "keepalived.conf"; }

std::vector<std::string> addresses_of(const VirtualIp& ip) {
  std::vector<std::string> addresses;
  for (const auto& peer : ip.peers) addresses.push_back(peer.first);
  return addresses;
}

std::string config_text(const VirtualIp& ip, const System& system) {
  const auto interface = virtual_ip_interface(ip.address, ip.own, system);
  const auto address = *parse_ip(ip.address);
  // Without a peer keepalived would use VRRP's multicast group, and disturb routers with the same
  // ID. These groups are reserved for experiments (RFC 4727), so nobody listens there.
  const auto* nobody = address.family == Ip::Family::v4 ? "224.0.0.254" : "ff02::114";
  auto peers = ip.peers.empty() ? std::vector<std::string>{nobody} : addresses_of(ip);
  // VRRP has no authentication. With min_ttl keepalived checks the sender, and that no router or
  // pod bridge lies between.
  for (auto& peer : peers) peer += " min_ttl 255";
  return fill_plain("keepalived.conf",
                    {{"check", shell_quoted(system.facts().program) + " virtual-ip check"},
                     {"interface", interface},
                     {"router", std::to_string(address.bytes.at(address.bits() / 8 - 1) % 255 + 1)},
                     {"own", ip.own},
                     {"peers", join(peers, "\n    ")},
                     {"address", ip.address}});
}

void run_keepalived(const VirtualIp& ip, Files& files, System& system) {
  const auto state =
      Json{{"address", ip.address}, {"own", ip.own}, {"peers", ip.peers}}.dump(2) + "\n";
  if (!files.look(paths::state)) files.make_dir(paths::state, 0700);
  const bool changed = files.write(config_path(), config_text(ip, system), {0600}) ||
                       files.read(virtual_ip_state_path()) != state;
  // Before it starts, so that a second run knows whose address that is.
  if (!system.active(kUnit)) files.write(virtual_ip_state_path(), state, {0600});
  const auto unit = virtual_ip_service(system.facts().program, config_path());
  if (keep_service_running(kUnit, unit, files, system) && changed) {
    const auto reload = system.run({"systemctl", "kill", "--kill-who=main", "--signal=HUP", kUnit});
    if (reload.exit != 0)
      throw Error("cannot reload keepalived: " + reload.err,
                  std::string("systemctl status ") + kUnit);
  }
  files.write(virtual_ip_state_path(), state, {0600});
}

void stop_keepalived(Files& files, System& system) {
  stop_forwarding(files, system);
  remove_service(kUnit, files, system);
  for (const auto& path : {config_path(), virtual_ip_state_path()}) files.remove(path);
}

void keep_leaving_peers(const VirtualIp& before, Time now, VirtualIp& ip) {
  for (const auto& [peer, left] : before.peers)
    if (const auto since = parse_time(left).value_or(now);
        now - since < kFarewell && peer != ip.own)
      ip.peers.try_emplace(peer, rfc3339(since));
}

}  // namespace

std::string shared_virtual_ip(const Client& api) {
  return string_in(api.get(system_config_map(kName)).value_or(Json()), "/data/address");
}

void forget_virtual_ip(Client& api) { api.remove(system_config_map(kName)); }

std::string virtual_ip_interface(const std::string& address, const std::string& own,
                                 const System& system) {
  const auto ip = parse_ip(address);
  if (!ip)
    throw Error("invalid virtual IP \"" + address + "\"",
                "use a free address of the control planes' subnet", Exit::usage);
  for (const auto& each : system.facts().addresses) {
    if (each.ip != own) continue;
    const auto subnet = *parse_cidr(fmt::format("{}/{}", each.ip, each.prefix));
    const bool is_reserved =  // the network's own address, or its broadcast address
        subnet.host_bits() > 1 && ip->family == Ip::Family::v4 &&
        (*ip == subnet.network || ip == nth_ip(subnet, (1ULL << subnet.host_bits()) - 1));
    if (is_reserved)
      throw Error(
          fmt::format("{} is the network or broadcast address of {}", address, subnet.text()),
          "use a free host address as the virtual IP", Exit::usage);
    if (subnet.contains(*ip) && ip->text() != own) return each.interface;
    throw Error(fmt::format("{} cannot be the virtual IP of a control plane at {}", address, own),
                "use a free address in " + subnet.text(), Exit::usage);
  }
  throw Error(own + " is not an address of this machine",
              "check the API server's advertise address", Exit::usage);
}

void require_keepalived(const Files& files) {
  if (!files.look(kKeepalived))
    throw Error("a virtual IP needs keepalived on every control plane",
                "apt-get install -y keepalived", Exit::preflight);
}

void start_virtual_ip(const std::string& address, const std::string& own, Ports& ports) {
  const auto before = read_virtual_ip(ports.files);
  run_keepalived(before && before->address == address ? *before : VirtualIp{address, own},
                 ports.files, ports.system);
}

void share_virtual_ip(const std::string& address, const std::string& url, Client& api,
                      Ports& ports) {
  auto server = endpoint(read_kubeconfig(paths::admin_conf, ports.files));
  server.url = url;
  ports.clock.await("the virtual IP", std::chrono::minutes(1), [&]() -> std::optional<std::string> {
    const auto answer = attempt([&] { return ports.http(server)->get("/readyz"); });
    if (!answer) throw Silence(answer.why, std::string("journalctl -u ") + kUnit);
    return std::nullopt;
  });
  api.create_or_update(config_map(names::kube_system, kName, {{"address", address}}));
  join_virtual_ip(api, ports);
}

void join_virtual_ip(Client& api, Ports& ports) {
  if (shared_virtual_ip(api).empty()) return;
  require_keepalived(ports.files);
  sync_virtual_ip(api, ports);
  const auto service =
      virtual_ip_sync_service({ports.system.facts().program, "virtual-ip", "sync"});
  install_timer({kSync, service, fill_plain("virtual-ip-sync.timer", {}),
                 "run `kcluster virtual-ip sync` after a control plane joins or leaves"},
                ports.files, ports.system, ports.tell);
}

void sync_virtual_ip(Client& api, Ports& ports) {
  const auto name = kubelet_access(ports.files).node;
  const auto path = "/api/v1/nodes/" + name;
  if (!api.get(path)) return stop_keepalived(ports.files, ports.system);
  VirtualIp ip{shared_virtual_ip(api), flag_value(component_command("kube-apiserver", ports.files),
                                                  flag_names::advertise_address)
                                           .value_or("")};
  if (ip.address.empty())
    return;  // as after the restore of an older backup: kubeconfigs still need it
  const auto before = read_virtual_ip(ports.files);
  const auto nodes =
      api.get(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label)
          .value_or(Json());
  bool known = true;
  for (const auto& node : list_in(nodes, "/items")) {
    const auto peer = parse_ip(string_in(node, kOwn));
    if (!peer || string_in(node, "/metadata/name") == name) continue;
    ip.peers.try_emplace(peer->text());
    if (readiness(node).ready &&
        std::ranges::count(split(string_in(node, kPeers), ','), ip.own) == 0)
      known = false;
  }
  if (before) keep_leaving_peers(*before, ports.clock.now(), ip);
  if (known || (before && before->own == ip.own)) run_keepalived(ip, ports.files, ports.system);
  api.change(path, [&](Json& node) {
    node[Json::json_pointer(kOwn)] = ip.own;
    node[Json::json_pointer(kPeers)] = join(addresses_of(ip), ",");
  });
}

// A keepalived that stops tells its peers to take over at once, and it comes back as a backup. So
// there is nothing to undo if the command is killed.
void hand_over_virtual_ip(const Files& files, System& system, const Tell& sink) {
  const auto ip = read_virtual_ip(files);
  const auto is_member = [](const auto& peer) { return peer.second.empty(); };
  if (!ip || std::ranges::none_of(ip->peers, is_member) || !has_address(ip->address, system))
    return;
  const auto done = attempt([&] { system.unit(kUnit, UnitAction::restart); });
  if (done)
    tell(sink, {Event::Kind::did, ip->address, "handed over the virtual IP"});
  else
    tell(sink, {Event::Kind::warning, ip->address, "cannot hand over the virtual IP: " + done.why});
}

void leave_virtual_ip(Files& files, System& system) {
  remove_timer(kSync, files, system);
  stop_keepalived(files, system);
}

}  // namespace kcluster

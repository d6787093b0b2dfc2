#include "node/endpoint/api_forwarding.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/text.h"
#include "diagnosis/network_remedies.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "plan/pods/static_pod.h"
#include "status/health_probes.h"
#include "status/leftovers.h"
#include "status/virtual_ip.h"

namespace kcluster {
namespace {

/// For the server to begin its shutdown, and then to come back.
constexpr Seconds kUntilStop{30}, kUntilReady{180};

struct Forwarding {
  std::string address, port, peer;
  NewConnections mode = NewConnections::forwarded;
  bool has_stopped = false;  ///< this node's API server has been seen not ready
  bool is_over = false;      ///< but its rules could not be deleted yet

  /// In the order in which they are added: TABLE, then the rule. Each only matters for the first
  /// packet of a connection.
  std::vector<std::pair<std::string, std::string>> rules() const {
    const auto comment = std::string("-m comment --comment ") + kForwardingComment;
    if (mode == NewConnections::held)
      return {{"raw", fmt::format("PREROUTING -d {} -p tcp --syn --dport {} {} -j DROP", address,
                                  port, comment)}};
    const auto forwarded =
        fmt::format("-p tcp -m conntrack --ctstate DNAT --ctorigdst {} --ctorigdstport {} {}",
                    address, port, comment);
    const auto redirect =
        fmt::format("-d {} -p tcp --dport {} {} -j DNAT --to-destination {}", address, port,
                    comment, host_port(peer, static_cast<unsigned>(std::stoi(port))));
    return {{"filter", "FORWARD " + forwarded + " -j ACCEPT"},
            {"nat", "POSTROUTING " + forwarded + " -j MASQUERADE"},
            {"nat", "PREROUTING " + redirect},
            {"nat", "OUTPUT " + redirect}};
  }

  std::string url_of(const std::string& host) const {
    return "https://" + host_port(host, static_cast<unsigned>(std::stoi(port)));
  }
};

void write_note(const Forwarding& forwarding, Files& files) {
  const Json note{{"address", forwarding.address},
                  {"port", forwarding.port},
                  {"peer", forwarding.peer},
                  {"held", forwarding.mode == NewConnections::held},
                  {"hasStopped", forwarding.has_stopped},
                  {"isOver", forwarding.is_over}};
  files.write(kForwardingNote, note.dump() + "\n", {0600});
}

std::optional<Forwarding> read_note(const Files& files) {
  const auto note = parse_json(files.read(kForwardingNote).value_or(""));
  Forwarding found{
      string_in(note, "/address"),
      string_in(note, "/port"),
      string_in(note, "/peer"),
      value_in(note, "/held") == true ? NewConnections::held : NewConnections::forwarded,
      value_in(note, "/hasStopped") == true,
      value_in(note, "/isOver") == true};
  if (!parse_ip(found.address)) return std::nullopt;
  return found;
}

bool run_iptables(const char* verb, const Forwarding& forwarding,
                  const std::pair<std::string, std::string>& rule, System& system) {
  const auto line =
      fmt::format("{} -w 2 -t {} {} {}", iptables_for(parse_ip(forwarding.address)->family),
                  rule.first, verb, rule.second);
  const auto ran = attempt([&] { return system.run(split(line, ' ')); });
  return ran && ran->exit == 0;
}

bool start_forwarding(const Forwarding& forwarding, Files& files, System& system) {
  stop_forwarding(files, system);
  write_note(forwarding, files);
  for (const auto& rule : forwarding.rules())
    if (!run_iptables("-I", forwarding, rule, system)) return stop_forwarding(files, system), false;
  return true;
}

std::vector<std::string> member_peers(const Files& files) {
  std::vector<std::string> peers;
  const auto ip = read_virtual_ip(files).value_or(VirtualIp());
  for (const auto& [address, left] : ip.peers)
    if (left.empty()) peers.push_back(address);
  return peers;
}

}  // namespace

bool forward_virtual_ip(NewConnections mode, Files& files, System& system, const Tell& sink) {
  const auto peers = member_peers(files);
  if (peers.empty()) return false;
  const auto address = read_virtual_ip(files)->address;
  const auto port = flag_value(component_command("kube-apiserver", files), flag_names::secure_port);
  if (!has_address(address, system) ||
      !start_forwarding({address, port.value_or("6443"), peers.front(), mode}, files, system))
    return false;
  tell(sink, {Event::Kind::did, address,
              mode == NewConnections::held ? "holds new connections to the virtual IP"
                                           : "forwarded the virtual IP to " + peers.front()});
  return true;
}

bool tend_forwarding(bool own_is_ready, const std::function<bool(const std::string&)>& is_ready,
                     Time now, Files& files, System& system) {
  const auto note = files.look(kForwardingNote);
  auto forwarding = read_note(files);
  if (!note || !forwarding) return false;
  const auto age = now - note->modified;
  if (forwarding->is_over ||
      (own_is_ready ? forwarding->has_stopped || age > kUntilStop : age > kUntilReady))
    return stop_forwarding(files, system), false;
  if (!own_is_ready && !std::exchange(forwarding->has_stopped, true))
    write_note(*forwarding, files);
  if (is_ready(forwarding->url_of(forwarding->peer))) return true;
  for (const auto& peer : member_peers(files))
    if (peer != forwarding->peer && is_ready(forwarding->url_of(peer))) {
      forwarding->peer = peer;
      return start_forwarding(*forwarding, files, system);
    }
  return stop_forwarding(files, system), false;
}

void stop_forwarding(Files& files, System& system) {
  auto forwarding = read_note(files);
  if (!forwarding) return;
  const auto rules = forwarding->rules();
  for (auto rule = rules.rbegin(); rule != rules.rend() && !forwarding->is_over; ++rule)
    run_iptables("-D", *forwarding, *rule, system);
  if (remove_firewall_rules(kForwardingComment, system)) return files.remove(kForwardingNote);
  forwarding->is_over = true;
  write_note(*forwarding, files);
}

}  // namespace kcluster

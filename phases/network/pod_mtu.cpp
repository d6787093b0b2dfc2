#include "phases/network/pod_mtu.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/pod_route.h"
#include "base/text.h"

namespace kcluster {
namespace {

std::string checked_output(const Outcome& outcome) {
  if (outcome.exit != 0) throw Error(std::string(trim(outcome.err)));
  return outcome.out;
}

/// The node's ends of the pods' links, as `ip -json` shows them. Before the first pod, there is no
/// bridge.
std::vector<Json> links_with_other_mtu(unsigned mtu, const System& system) {
  const auto shown = attempt([&] {
    return parse_json(
        checked_output(system.ask({"ip", "-json", "link", "show", "master", kBridgeInterface})));
  });
  std::vector<Json> links;
  if (!shown) return links;
  for (const auto& link : list_in(*shown, ""))
    if (link.contains("link_netnsid") && value_in(link, "/mtu") != mtu) links.push_back(link);
  return links;
}

/// The runtime keeps each pod's network namespace in /run/netns.
std::string name_of_namespace(const Json& id, const System& system) {
  const auto all = parse_json(checked_output(system.ask({"ip", "-json", "netns", "list"})));
  for (const auto& each : list_in(all, ""))
    if (value_in(each, "/id") == id) return string_in(each, "/name");
  throw Error("its network namespace has no name");
}

/// The node's end comes last, because it shows that the pod is still due. The network's service
/// lacks the capability to enter a namespace, so systemd runs that one command.
void set_mtu_of_both_ends(const Json& link, const std::string& mtu, System& system) {
  const auto space = name_of_namespace(value_in(link, "/link_netnsid"), system);
  const auto pods_end = "if" + value_in(link, "/link_index").dump();
  checked_output(system.run({"systemd-run", "--quiet", "--wait", "--pipe", "--collect", "ip",
                             "-netns", space, "link", "set", "dev", pods_end, "mtu", mtu}));
  checked_output(system.run({"ip", "link", "set", "dev", string_in(link, "/ifname"), "mtu", mtu}));
}

}  // namespace

void set_mtu_of_running_pods(unsigned mtu, System& system, const Tell& sink) {
  for (const auto& link : links_with_other_mtu(mtu, system)) {
    const auto name = string_in(link, "/ifname");
    const auto done = attempt([&] { set_mtu_of_both_ends(link, std::to_string(mtu), system); });
    if (done)
      tell(sink, {Event::Kind::did, name, fmt::format("set the MTU {} for the pod at", mtu)});
    else if (std::ranges::count(links_with_other_mtu(mtu, system), link) > 0)  // it has not ended
      tell(sink, {Event::Kind::warning, name,
                  fmt::format("cannot give this link's pod the MTU {}, so it may lose large UDP "
                              "packets until it is recreated: {}",
                              mtu, done.why)});
  }
}

}  // namespace kcluster

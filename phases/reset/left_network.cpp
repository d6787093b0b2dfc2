#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/net.h"
#include "base/text.h"
#include "host/routes.h"
#include "kubernetes/firewall.h"
#include "kubernetes/pod_networks.h"
#include "phases/network/cni.h"
#include "phases/reset/left_behind.h"

namespace kcluster {
namespace {

/// What a program says; "" when it is not there or fails.
std::string ask(const System& system, const std::vector<std::string>& argv) {
  const auto said = attempt([&] { return system.ask(argv); });
  return said && said->exit == 0 ? said->out : "";
}

Left removable(std::string what, std::string command) {
  return {std::move(what), std::move(command), false, Left::Cleaning::command};
}

/// Names from the kernel go into commands only if a shell reads them as they are.
bool is_plain(std::string_view name) {
  return name.find_first_not_of(
             "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
             "._-:/ ") == name.npos;
}

/// Links of pod networks and of kube-proxy; a name ending in * stands for all that begin so.
constexpr std::string_view kLinks[] = {
    kBridgeInterface, "cni0",        "kube-ipvs0", "flannel.*",     "flannel-v6.*",
    "flannel-wg*",    "cilium_*",    "lxc_health", "vxlan.calico",  "vxlan-v6.calico",
    "wireguard.cali", "wg-v6.cali",  "weave",      "vethwe-bridge", "vxlan-6784",
    "kube-bridge",    "nodelocaldns"};

bool of_a_cluster(const std::string& link) {
  constexpr std::string_view kCalicoPod = "cali";  // and hex digits
  if (link.starts_with(kCalicoPod) && link.size() > kCalicoPod.size())
    return link.find_first_not_of("0123456789abcdef", kCalicoPod.size()) == link.npos;
  return is_plain(link) && std::ranges::any_of(kLinks, [&](std::string_view known) {
           return known.back() == '*' ? link.starts_with(known.substr(0, known.size() - 1))
                                      : link == known;
         });
}

/// Of this network namespace, where /sys/class/net may be another's.
std::vector<std::string> link_names(const Files& files) {
  std::vector<std::string> names;
  for (const auto& line : split(files.read("/proc/net/dev").value_or(""), '\n'))
    names.emplace_back(trim(std::string_view(line).substr(0, line.find(':'))));
  return names;
}

/// What the chains of kube-proxy, the CNI plugins and the pod networks begin with. Calico marks its
/// rules in the built-in chains with a comment.
constexpr const char* kChains[] = {
    "KUBE-", "CNI-", "cali-", "cali:", "FLANNEL-", "CILIUM_", "WEAVE"};

std::vector<Left> rules_of(const std::string& tool, const System& system) {
  const auto lines = split(ask(system, {tool + "-save"}), '\n');
  const auto has = [](const std::string& line, const char* chain) {
    return line.find(chain) != line.npos;
  };
  std::vector<std::string> chains;
  for (const auto* chain : kChains)
    if (std::ranges::any_of(lines, [&](const auto& line) { return has(line, chain); }))
      chains.emplace_back(chain);
  if (chains.empty()) return {};
  const auto rules = std::ranges::count_if(lines, [&](const auto& line) {
    return std::ranges::any_of(kChains, [&](const char* chain) { return has(line, chain); });
  });
  return {removable(
      fmt::format("{} rules and chains of {} named {}", rules, tool, join(chains, " or ")),
      fmt::format("{0}-save | grep -v -e {1} | {0}-restore", tool, join(chains, " -e ")))};
}

/// A network's pods bring their own iptables, which may use the legacy tables while the host does
/// not.
std::vector<Left> rules_of_family(const std::string& tool, const char* legacy_tables,
                                  const ReadPorts& look) {
  auto found = rules_of(tool, look.system);
  const auto legacy = attempt([&] { return look.files.read(legacy_tables).value_or(""); });
  if (legacy && !legacy->empty() &&
      ask(look.system, {tool, "--version"}).find("legacy") == std::string::npos)
    std::ranges::move(rules_of(tool + "-legacy", look.system), std::back_inserter(found));
  return found;
}

/// Calico's routes outlive its pods. A BIRD service of the machine's own has the same protocol.
void add_calico_routes(const char* family, const System& system, std::vector<Left>& found) {
  for (const auto& [protocol, name] : {std::pair{"12", "BIRD"}, {"80", "Felix"}}) {
    const auto routes =
        std::ranges::count(ask(system, {"ip", family, "route", "show", "proto", protocol}), '\n');
    const auto runs = [&](const char* unit) {
      return attempt([&] { return system.active(unit); }).value.value_or(false);
    };
    if (routes == 0 || runs("bird.service") || runs("bird6.service")) continue;
    found.push_back(removable(fmt::format("{} IPv{} route{} of Calico's {}", routes, family[1],
                                          routes == 1 ? "" : "s", name),
                              fmt::format("ip {} route flush proto {}", family, protocol)));
  }
}

/// With host-gw, flannel's routes lead through the machine's own interface and have no mark.
void add_flannel_routes(const ReadPorts& look, std::vector<Left>& found) {
  for (const auto& line : split(look.files.read("/run/flannel/subnet.env").value_or(""), '\n')) {
    const auto setting = split(line, '=');
    const auto network = parse_cidr(setting.back());
    if (!network || !setting.front().ends_with("_NETWORK")) continue;
    for (const auto& route : read_routes(look.files))
      if (route.destination.prefix > network->prefix && network->overlaps(route.destination) &&
          !route.gateway.unspecified() && !is_pod_interface(route.interface))
        found.push_back(removable("flannel's route to " + route.destination.text(),
                                  "ip route delete " + route.destination.text()));
  }
}

}  // namespace

std::vector<Left> left_rules(const LeftPlan&, const ReadPorts& look) {
  return rules_of_family("iptables", "/proc/net/ip_tables_names", look);
}

std::vector<Left> left_rules_of_ipv6(const LeftPlan&, const ReadPorts& look) {
  return rules_of_family("ip6tables", "/proc/net/ip6_tables_names", look);
}

std::vector<Left> left_tables(const LeftPlan&, const ReadPorts& look) {
  std::vector<Left> found;
  for (const auto& line : split(ask(look.system, {"nft", "list", "tables"}), '\n'))
    for (const auto* owner : {" kube-proxy", " calico", " flannel"})
      if (line.find(owner) != line.npos && is_plain(line))
        found.push_back(removable("nftables' " + line, "nft delete " + line));
  return found;
}

std::vector<Left> left_ipsets(const LeftPlan&, const ReadPorts& look) {
  const auto names = attempt([&] { return look.system.ipsets(); });
  if (!names) return {{"possibly Calico's ipsets: " + names.why, "ipset list -name"}};
  std::vector<Left> found;
  for (const auto& name : *names) {
    const bool is_calicos = name.starts_with("cali4") || name.starts_with("cali6");
    if ((is_calicos || firewall::is_ipset(name)) && is_plain(name))
      found.push_back({(is_calicos ? "Calico's ipset " : "kube-router's ipset ") + name,
                       "ipset destroy " + name, false, Left::Cleaning::ipset, name});
  }
  return found;
}

std::vector<Left> left_balancing(const LeftPlan&, const ReadPorts& look) {
  const auto text = attempt([&] { return look.files.read("/proc/net/ip_vs").value_or(""); });
  const auto lines = text ? split(trim(*text), '\n') : std::vector<std::string>{};
  constexpr std::size_t headings = 3;
  if (lines.size() <= headings) return {};
  // Without kube-proxy's link they may be those of a load balancer.
  const bool certain = std::ranges::count(link_names(look.files), "kube-ipvs0") > 0 &&
                       !ask(look.system, {"ipvsadm", "--version"}).empty();
  return {{"kube-proxy's virtual servers (IPVS)", "ipvsadm --clear", false,
           certain ? Left::Cleaning::command : Left::Cleaning::none}};
}

std::vector<Left> left_routes(const LeftPlan&, const ReadPorts& look) {
  std::vector<Left> found;
  for (const auto* family : {"-4", "-6"}) add_calico_routes(family, look.system, found);
  add_flannel_routes(look, found);
  return found;
}

std::vector<Left> left_links(const LeftPlan&, const ReadPorts& look) {
  std::vector<Left> found;
  for (const auto& link : link_names(look.files)) {
    // deleting one end of a pair takes the other along
    if (of_a_cluster(link) && link != "cilium_net")
      found.push_back(removable("network link " + link, "ip link delete " + link));
    if (link == "datapath") found.push_back({"network link datapath, if it is Weave's", "reboot"});
  }
  // It belongs to the kernel's module, and cannot be deleted.
  if (std::ranges::count(look.system.facts().addresses, "tunl0", &Facts::Address::interface) > 0)
    found.push_back(removable("Calico's address on the network link tunl0",
                              "ip address flush dev tunl0 && ip link set tunl0 down"));
  return found;
}

}  // namespace kcluster

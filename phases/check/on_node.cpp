#include "phases/check/on_node.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/text.h"
#include "host/firewall.h"
#include "host/routes.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/names.h"
#include "kubernetes/pod_networks.h"
#include "observe/examine_parts.h"
#include "observe/node.h"
#include "preflight/proxy_rules.h"
#include "status/virtual_ip.h"

namespace kcluster {
namespace {

constexpr unsigned kApiServicePort = 443, kDnsPort = 53;
constexpr std::size_t kProbesAtOnce = 64;

unsigned process_of(const std::string& pod, const Ports& ports) {
  const auto runtime = ports.cri(kubelet_socket(ports.files));
  for (const auto& container : runtime->containers())
    if (container.pod_name == pod && container.pod_namespace == names::kube_system &&
        container.state == Container::State::running)
      if (const auto pid = runtime->process(container.id)) return *pid;
  throw Error("the container runtime names no process of the pod " + pod);
}

struct Resolver {
  std::string server, api_name = "kubernetes.default.svc.cluster.local";
};

Resolver parse_resolver(const std::string& resolv_conf) {
  Resolver resolver;
  for (const auto& line : split(resolv_conf, '\n')) {
    const auto words = split(line, ' ');
    if (words.size() > 1 && words[0] == "nameserver" && resolver.server.empty())
      resolver.server = words[1];
    if (words.size() > 2 && words[0] == "search" && words[2].starts_with("svc."))
      resolver.api_name = "kubernetes.default." + words[2];
  }
  return resolver;
}

void run_probe(Probe& probe, const Resolver& resolver, bool ipv6, Millis limit) {
  if (probe.kind == Probe::Kind::dns) {
    probe.address = resolver.server;
    probe.result = probe_dns(resolver.server, kDnsPort, resolver.api_name, ipv6, limit);
    return;
  }
  const bool was_too_large = probe.result == ProbeResult::too_large;
  probe.result = probe_tcp(probe.address,
                           probe.kind == Probe::Kind::api ? kApiServicePort : kCheckPort, limit);
  probe.only_ping_works = probe.kind == Probe::Kind::pod &&
                          probe.result == ProbeResult::timed_out &&
                          answers_ping(probe.address, limit);
  if (probe.kind != Probe::Kind::pod || !probe.passed()) return;
  // No reply to either size proves nothing: ICMP is filtered, or the kernel limits its rate.
  const auto size = probe_mtu(probe.address, kCheckPort, limit);
  if (size == ProbeResult::too_large || (was_too_large && size == ProbeResult::timed_out))
    probe.result = ProbeResult::too_large;
}

Environment api_server_environment(const Files& files) {
  const auto pod = read_component_pod(files, "kube-apiserver");
  return [pod](const std::string& name) -> std::optional<std::string> {
    for (const auto& variable : list_in(pod, "/spec/containers/0/env"))
      if (string_in(variable, "/name") == name) return string_in(variable, "/value");
    return std::nullopt;
  };
}

/// Those that the API server calls through a proxy are not tried.
void keep_unreachable(std::vector<std::string>& urls, Millis limit, const Ports& ports) {
  const auto variables = api_server_environment(ports.files);
  std::erase_if(urls, [&](const std::string& url) {
    const auto host = url_host(url);
    if (proxy_for(host, variables)) return true;
    return std::ranges::any_of(parse_ip(host) ? std::vector{host} : ports.system.resolve(host),
                               [&](const std::string& address) {
                                 return probe_tcp(address, url_port(url), limit) ==
                                        ProbeResult::accepted;
                               });
  });
}

void add_drop_rules(const std::string& tool, const System& system, NodeNetwork& network) {
  for (const auto& rule : read_filter_rules(tool, system)) {
    const auto chain = lower(rule.chain);
    const auto is = [&](const char* word) { return chain.find(word) != chain.npos; };
    network.ufw |= rule.target == "ufw-user-input";  // only while it is enabled
    // Not those of kube-proxy and of network policies, which no remedy may bypass.
    const bool forward = is("forward") || is("docker-user");
    if (rule.drops() && (forward || is("input")) && !is("kube-") && !is("cali") && !is("cilium"))
      network.drop_rules.push_back({rule.text, forward, rule.packets});
  }
}

/// "" without the nft command.
std::string ask_nft(const std::vector<std::string>& argv, const System& system) {
  const auto listed = attempt([&] { return system.ask(argv); });
  return listed && listed->exit == 0 ? listed->out : "";
}

void add_drop_chains(const System& system, NodeNetwork& network) {
  const auto listed = parse_json(ask_nft({"nft", "--json", "list", "chains"}, system));
  const bool iptables_shows_policy =
      std::ranges::count(network.drop_rules, "-P FORWARD DROP", &DropRule::text) > 0;
  for (const auto& each : list_in(listed, "/nftables")) {
    const auto field = [&](const std::string& key) { return string_in(each, "/chain/" + key); };
    if (field("hook") != "forward" || field("policy") != "drop") continue;
    DropChain chain{field("family"), field("table"), field("name"), {}};
    if (iptables_shows_policy && chain.table == "filter" && chain.name == "FORWARD" &&
        chain.family != "inet")
      continue;
    const auto rules =
        ask_nft({"nft", "list", "chain", chain.family, chain.table, chain.name}, system);
    for (const auto& line : split(rules, '\n'))
      if (line.find(" accept") != line.npos) chain.accept_rules.emplace_back(trim(line));
    network.drop_chains.push_back(std::move(chain));
  }
}

/// Those that have passed are not tried again.
void probe_from(NodeProbes& task, const Ports& ports) {
  const auto pid = process_of(task.pod, ports);
  const auto resolver = parse_resolver(resolv_conf_of(pid));
  const bool ipv6 = std::ranges::any_of(task.probes, [](const Probe& each) {
    return each.kind == Probe::Kind::api && each.address.find(':') != std::string::npos;
  });
  in_network_of(pid, [&] {
    in_parallel(task.probes.size(), kProbesAtOnce, [&](std::size_t i) {
      if (!task.probes[i].passed())
        run_probe(task.probes[i], resolver, ipv6, Millis(task.limit_ms));
    });
  });
}

/// Only pods are tried, whose kernel answers however busy it is, and each must fail twice.
/// `audit` reads the result from the node.
NodeProbes try_denial(NodeProbes task, const Ports& ports) {
  std::erase_if(task.probes, [](const Probe& each) { return each.kind != Probe::Kind::pod; });
  // As for a Service, TCP alone: a probe of the MTU may fail only because ICMP is rate-limited.
  for (auto& probe : task.probes) probe = {Probe::Kind::service, probe.address};
  probe_from(task, ports);
  probe_from(task, ports);
  task.is_denied = !task.probes.empty() && std::ranges::none_of(task.probes, &Probe::passed);
  attempt([&] {
    if (task.is_denied)
      ports.files.write(cni::seen_to_enforce, examine_cni(ports.files).configuration, {0600});
    else
      ports.files.remove(cni::seen_to_enforce);
  });
  return task;
}

}  // namespace

NodeProbes run_probes(NodeProbes task, const Ports& ports) {
  if (task.tries_denial) return try_denial(std::move(task), ports);
  task.addresses.clear();
  for (const auto& address : ports.system.facts().addresses)
    if (!parse_ip(address.ip).value_or(Ip()).loopback()) task.addresses.push_back(address.ip);
  if (!task.virtual_ip.empty()) task.holders = holders_of(task.virtual_ip, ports.system);
  if (!task.urls.empty()) keep_unreachable(task.urls, Millis(task.limit_ms), ports);
  if (task.pod.empty() || std::ranges::all_of(task.probes, &Probe::passed)) return task;

  probe_from(task, ports);
  return task;
}

NodeNetwork describe_network(const std::string& address,
                             const std::vector<std::string>& destinations, const Ports& ports) {
  NodeNetwork network;
  for (const auto& each : ports.system.facts().addresses)
    if (each.ip == address) {
      network.interface = each.interface;
      network.mtu = each.mtu;
    }
  const auto is_on = [&](const std::string& setting) {
    return trim(ports.files.read("/proc/sys/net/" + setting).value_or("1")) == "1";
  };
  // The interface's own setting counts, and systemd-networkd may reset it.
  network.forwards_ipv4 =
      is_on("ipv4/ip_forward") && is_on("ipv4/conf/" + network.interface + "/forwarding");
  network.forwards_ipv6 = is_on("ipv6/conf/all/forwarding");
  network.bypasses_iptables = examine_cni(ports.files).bridges &&
                              !examine_kernel(ports.files).bridge_filter.value_or(false);
  for (const auto* tool : {"iptables", "ip6tables"}) add_drop_rules(tool, ports.system, network);
  add_drop_chains(ports.system, network);
  const auto routes = read_routes(ports.files);
  for (const auto& destination : destinations) {
    const auto route = route_to(parse_ip(destination).value_or(Ip()), routes);
    if (!route || route->destination.prefix == 0) network.unrouted.push_back(destination);
  }
  return network;
}

}  // namespace kcluster

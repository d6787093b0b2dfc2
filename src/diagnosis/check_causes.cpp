#include "diagnosis/check_causes.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>

#include "base/text.h"
#include "diagnosis/network_remedies.h"
#include "kubernetes/pod_networks.h"
#include "kubernetes/ports.h"

namespace kcluster {
namespace {

using Cause = std::optional<Finding>;
using Kind = Probe::Kind;

constexpr std::string_view kEffectsOfTheNetwork[] = {"route",         "pod network", "kube-proxy",
                                                     "Service proxy", "API",         "DNS"};

Finding cause(std::string name, std::string node, std::string what, std::string remedy) {
  return {Finding::Weight::error, std::move(name), std::move(node), std::move(what),
          std::move(remedy)};
}

Ip::Family family_of(const std::string& address) { return parse_ip(address).value_or(Ip()).family; }

const DropRule* busiest_drop_rule(const CheckedNode& node, bool forward) {
  if (!node.network) return nullptr;
  const DropRule* found = nullptr;
  for (const auto& rule : node.network->drop_rules)
    if (rule.forward == forward && (!found || rule.packets > found->packets)) found = &rule;
  return found;
}

/// `port` 0: all traffic from that source.
Cause blocked_input(const CheckedNode& node, const std::string& traffic, const std::string& source,
                    unsigned port) {
  const auto* rule = busiest_drop_rule(node, false);
  if (!rule) return std::nullopt;
  const auto tcp = [&](const char* words) { return port ? words + std::to_string(port) : ""; };
  return cause("firewall", node.name,
               fmt::format("the firewall drops {} ({})", traffic, rule->text),
               node.network->ufw
                   ? fmt::format("`ufw allow from {}{}`", source, tcp(" proto tcp to any port "))
                   : fmt::format("`{} -I INPUT -s {}{} -j ACCEPT`, and the same in your "
                                 "firewall's configuration",
                                 iptables_for(family_of(source.substr(0, source.find('/')))),
                                 source, tcp(" -p tcp --dport ")));
}

/// Whether its rules let pods through in both directions, by their range or by their interfaces.
bool accepts_pods(const DropChain& chain, const std::string& range) {
  constexpr const char* kPodInterfaces[] = {"kcluster", "cni", "cali", "lxc"};
  const auto has_rule = [&](const std::string& key, const std::string& value) {
    return std::ranges::any_of(chain.accept_rules, [&](const std::string& rule) {
      return rule.find(value, rule.find(key)) != rule.npos;
    });
  };
  const auto accepts = [&](const char* address, const char* interface) {
    return has_rule(address, range) || std::ranges::any_of(kPodInterfaces, [&](const char* name) {
             return has_rule(interface, std::string("\"") + name);
           });
  };
  return accepts("saddr", "iif") && accepts("daddr", "oif");
}

/// A packet that is only too large has found its way.
bool is_lost(const Probe& probe) {
  return probe.result != ProbeResult::not_tried && probe.result != ProbeResult::too_large &&
         !probe.passed();
}

class Explainer {
 public:
  explicit Explainer(const CheckEvidence& seen) : seen_(seen), found_(seen.cluster_faults) {}

  std::vector<Finding> explain() && {
    for (const auto& node : seen_.nodes) explain_node(node);
    for (const auto kind : {Kind::pod, Kind::service, Kind::api, Kind::dns})
      for (const auto& node : seen_.nodes)
        for (const auto& probe : node.tried.probes)
          if (probe.kind == kind && probe.result != ProbeResult::not_tried && !probe.passed())
            add(explain_probe(node, probe));
    // The pod network's own failure is the root of these.
    if (std::ranges::count(found_, "network pod", &Finding::name) > 0)
      std::erase_if(found_, [](const Finding& each) {
        return std::ranges::count(kEffectsOfTheNetwork, each.name) > 0;
      });
    std::ranges::copy(seen_.not_checked, std::back_inserter(found_));
    return std::move(found_);
  }

 private:
  /// Whether a fault of that add-on's objects was found before anything was tried.
  bool is_known(const char* addon) const {
    return std::ranges::count(seen_.cluster_faults, addon, &Finding::name) > 0;
  }

  void add(const Cause& one) {
    const auto same = [&](const Finding& each) {
      return each.place == one->place && each.what == one->what;
    };
    if (one && std::ranges::none_of(found_, same)) found_.push_back(*one);
  }

  void explain_node(const CheckedNode& node) {
    if (!node.has_own_address())
      add(cause("address", node.name,
                fmt::format("its Node has the address {}, but the machine has {}", node.address,
                            join(node.tried.addresses, ", ")),
                "with the address at which the others reach it: `kcluster reconfigure address "
                "ADDRESS`"));
    if (!node.not_checked.empty())
      add(Finding{
          Finding::Weight::warning, "not checked", node.name,
          node.name + " could not be checked, as no test pod runs there: " + node.not_checked,
          "make room for two pods with the label kcluster.dev/check in kube-system, or allow "
          "them"});
    if (!node.pod_error.empty())
      add(cause("pod", node.name,
                node.not_ready.empty() ? "a pod does not start: " + node.pod_error
                                       : "the node is not ready: " + node.not_ready,
                "`kcluster doctor`"));
    if (!node.probe_error.empty())
      add(cause("pod", node.name, "nothing could be tried from its pod: " + node.probe_error,
                "`kcluster doctor`"));
    const bool shared = std::ranges::count(seen_.nodes, node.address, &CheckedNode::address) > 1;
    if (!node.kubelet_error.empty() && node.has_own_address() &&
        !(shared && std::ranges::count(found_, "address", &Finding::name) > 0))
      add(explain_kubelet(node));
    if (!node.exec_error.empty()) add(explain_exec(node));
  }

  static Finding explain_exec(const CheckedNode& node) {
    const auto what = fmt::format("exec into the pods of {} fails: {}", node.name, node.exec_error);
    if (node.exec_error.find("Upgrade request required") != npos)
      return cause("exec", "", what,
                   "let the load balancer in front of the API servers forward TCP instead of HTTP");
    if (const auto* rule = busiest_drop_rule(node, false))
      return cause("firewall", node.name,
                   fmt::format("the firewall drops the kubelet's connections to the container "
                               "runtime, so exec fails ({})",
                               rule->text),
                   "`iptables -I INPUT -i lo -j ACCEPT`, and the same in your firewall's "
                   "configuration");
    return cause("exec", node.name, what,
                 "check that the runtime's streaming server listens on 127.0.0.1 "
                 "(stream_server_address in containerd, stream_address in CRI-O)");
  }

  Finding explain_kubelet(const CheckedNode& node) const {
    const auto says = [&](const char* word) { return node.kubelet_error.find(word) != npos; };
    const auto what = fmt::format(
        "the API server cannot reach the kubelet of {}, so logs and exec "
        "fail: {}",
        node.name, node.kubelet_error);
    if (says("proxyconnect"))
      return cause("proxy", "", what,
                   fmt::format("on each control plane: `NO_PROXY=$NO_PROXY,$no_proxy,{} kcluster "
                               "init phase control-plane apiserver`",
                               node.address));
    if (says("x509") || says("tls: internal error"))
      return cause("kubelet", "", what, "`kcluster certs approve-serving`");
    if (says("Forbidden") || says("Unauthorized") || says("provide credentials"))
      return cause("kubelet", "", what,
                   "`kcluster doctor` on the control planes checks their certificates; the user "
                   "kube-apiserver-kubelet-client needs the role system:kubelet-api-admin");
    const auto server = std::ranges::find(seen_.nodes, true, &CheckedNode::control_plane);
    if (server != seen_.nodes.end())
      if (const auto blocked = blocked_input(node, "the API server's requests to the kubelet",
                                             server->address, ports::kubelet))
        return *blocked;
    return cause("kubelet", node.name, what,
                 "open TCP port 10250 for the control planes, and run `kcluster doctor`");
  }

  Cause explain_probe(const CheckedNode& node, const Probe& probe) const {
    if (probe.kind == Kind::pod) return explain_path(node, seen_.node(probe.node), probe);
    const auto family = family_of(probe.address);
    for (const auto& own : {does_not_forward(node, family), drops_by_policy(node, family)})
      if (own) return own;
    if (is_known("kube-proxy")) return std::nullopt;
    if (probe.kind == Kind::service) return explain_service(node);
    if (node.failed(Kind::service)) return std::nullopt;
    return probe.kind == Kind::api ? explain_api(node, probe) : explain_dns(node, probe);
  }

  Cause does_not_forward(const CheckedNode& node, Ip::Family family) const {
    if (!node.network) return std::nullopt;
    const bool v4 = family == Ip::Family::v4;
    if (!(v4 ? node.network->forwards_ipv4 : node.network->forwards_ipv6))
      return cause("forwarding", node.name, "IP forwarding is disabled",
                   fmt::format("`sysctl -w {}`, and the same in /etc/sysctl.d",
                               v4 ? "net.ipv4.ip_forward=1 net/ipv4/conf/" +
                                        node.network->interface + "/forwarding=1"
                                  : "net.ipv6.conf.all.forwarding=1"));
    if (const auto* rule = busiest_drop_rule(node, true))
      return cause(
          "firewall", node.name,
          fmt::format("the firewall drops the traffic of pods ({})", rule->text),
          accept_forwarded_remedy(rule->text, seen_.pod_subnet, family, node.network->ufw));
    return std::nullopt;
  }

  /// Whether its pods reach no other node's, or no other node's reach them, or not even each other.
  bool is_cut_off(const CheckedNode& node, Ip::Family family) const {
    std::map<std::pair<bool, bool>, bool> all_lost;  // by whether it is the source and the target
    for (const auto& from : seen_.nodes)
      for (const auto& probe : from.tried.probes) {
        const std::pair direction{&from == &node, probe.node == node.name};
        if (probe.kind == Kind::pod && probe.result != ProbeResult::not_tried &&
            family_of(probe.address) == family && (direction.first || direction.second))
          all_lost.try_emplace(direction, true).first->second &= is_lost(probe);
      }
    return std::ranges::any_of(all_lost, [](const auto& each) { return each.second; });
  }

  /// No counter shows that the policy has dropped a probe, so the failures have to fit it.
  Cause drops_by_policy(const CheckedNode& node, Ip::Family family) const {
    if (!node.network) return std::nullopt;
    for (const auto& chain : node.network->drop_chains)
      if (chain.covers(family) && !accepts_pods(chain, pod_range(seen_.pod_subnet, family)) &&
          is_cut_off(node, family))
        return cause("firewall", node.name,
                     fmt::format("the firewall drops the traffic of pods (nftables chain {} {} {}, "
                                 "policy drop)",
                                 chain.family, chain.table, chain.name),
                     accept_forwarded_remedy(chain, seen_.pod_subnet));
    return std::nullopt;
  }

  Cause lacks_route(const CheckedNode& node, const CheckedNode& to) const {
    if (!node.network || std::ranges::find_first_of(node.network->unrouted, to.pod_addresses) ==
                             node.network->unrouted.end())
      return std::nullopt;
    return cause(
        "route", node.name, "it has no route to the pods of " + to.name,
        seen_.bridge
            ? "`kcluster pod-network install`"
            : std::string("restart the pod network's pod on this node and read its log") +
                  (seen_.uses_bgp ? "; Calico's BGP needs TCP port 179 between the nodes" : ""));
  }

  static Finding explain_mtu(const CheckedNode& from, const CheckedNode& to) {
    const auto mtu = [](const CheckedNode& node) { return node.network ? node.network->mtu : 0; };
    const auto& [small, large] = std::minmax(
        from, to, [&](const auto& one, const auto& other) { return mtu(one) < mtu(other); });
    if (mtu(small) != 0 && mtu(small) != mtu(large))
      return cause(
          "MTU", small.name,
          fmt::format("large packets are lost: its {} has an MTU of {}, other nodes have {}",
                      small.network->interface, mtu(small), mtu(large)),
          fmt::format("`ip link set dev {} mtu {}`; or, if the network cannot carry that, "
                      "lower the MTU of all nodes and of the pod network",
                      small.network->interface, mtu(large)));
    return cause(
        "MTU", from.name,
        "packets of the pods' MTU are lost on the way to " + to.name + ", while small ones arrive",
        "set the pod network's MTU to what the network between the nodes carries, less 50 "
        "bytes for VXLAN or 20 for IP-in-IP");
  }

  Finding explain_path(const CheckedNode& from, const CheckedNode& to, const Probe& probe) const {
    if (probe.result == ProbeResult::too_large) return explain_mtu(from, to);
    const auto family = family_of(probe.address);
    for (const auto& one :
         {does_not_forward(from, family), does_not_forward(to, family), lacks_route(from, to),
          lacks_route(to, from), drops_by_policy(from, family), drops_by_policy(to, family)})
      if (one) return *one;
    if (probe.only_ping_works && seen_.tunnel_offload && &from != &to)
      return cause(
          "tunnel", "",
          "ping gets through the pod network's tunnel, but TCP does not, as when a network "
          "card corrupts the checksums of tunnelled packets",
          turn_offload_off());
    // An overlay's packets are addressed to the node.
    if ((!seen_.bridge || seen_.vxlan_port != 0) && &from != &to)
      for (const auto& [node, other] : {std::pair{&to, &from}, {&from, &to}})
        if (const auto blocked =
                blocked_input(*node, "packets of " + other->name, other->address, 0))
          return *blocked;
    if (&from == &to)
      return cause("pod network", from.name, "its pods cannot reach each other",
                   "look for a NetworkPolicy in kube-system and for rules in `nft list ruleset`");
    return cause("pod network", to.name, "its pods cannot be reached from " + from.name,
                 remedy_for_lost_packets(to, probe));
  }

  std::string turn_offload_off() const {
    return set_tunnel_offload(fmt::format("vxlan:{}", seen_.vxlan_port), false);
  }

  std::string remedy_for_lost_packets(const CheckedNode& to, const Probe& probe) const {
    std::string usual = to.probing
                            ? "look for a firewall between the nodes, a NetworkPolicy in "
                              "kube-system, and rules in `nft list ruleset`"
                            : "`kcluster doctor`; kcluster check -f FILE examines both nodes";
    if (seen_.vxlan_port != 0 && probe.only_ping_works) return usual;  // so the port is open
    if (seen_.vxlan_port != 0)
      return fmt::format("open UDP port {} between the nodes; {}", seen_.vxlan_port, usual);
    if (!seen_.bridge) return usual;
    return usual + "; if the network drops packets with the addresses of pods, as clouds do, " +
           kUseVxlan;
  }

  Cause explain_service(const CheckedNode& node) const {
    if (node.network && node.network->bypasses_iptables)
      return cause("br_netfilter", node.name,
                   "bridged traffic bypasses kube-proxy's rules, so pods cannot reach Services on "
                   "the same node",
                   "`modprobe br_netfilter; sysctl -w net.bridge.bridge-nf-call-iptables=1`, and "
                   "the same in /etc/modules-load.d and /etc/sysctl.d");
    // The Service leads to the pods of any node, so a broken path is reason enough.
    for (const auto& each : seen_.nodes)
      for (const auto& probe : each.tried.probes)
        if (probe.kind == Kind::pod && is_lost(probe)) return std::nullopt;
    if (!seen_.has_kube_proxy)
      return cause("Service proxy", "", "a new Service does not work on " + node.name,
                   "there is no kube-proxy, so read the log of the pod network's pod on that node");
    return cause(
        "kube-proxy", "", "a new Service does not work on " + node.name,
        fmt::format("`kubectl -n kube-system delete pod -l k8s-app=kube-proxy "
                    "--field-selector spec.nodeName={} --now`, then read the new pod's log{}",
                    node.name,
                    seen_.tunnel_offload && seen_.nodes.size() > 1
                        ? "; if only Services on other nodes fail: " + turn_offload_off()
                        : ""));
  }

  Finding explain_api(const CheckedNode& node, const Probe& probe) const {
    for (const auto& server : seen_.nodes) {
      if (!server.control_plane) continue;
      // Traffic that leaves a node has that node's address.
      const auto source =
          &server == &node ? pod_range(seen_.pod_subnet, family_of(probe.address)) : node.address;
      if (const auto blocked =
              blocked_input(server, "requests of pods to the API server", source, seen_.api_port))
        return *blocked;
    }
    // The kubelet's own requests arrive, or the pod would not have started.
    if (node.control_plane) {
      const auto range = pod_range(seen_.pod_subnet, family_of(probe.address));
      return cause(
          "firewall", node.name,
          fmt::format("its pods cannot reach the API server at {}, although the node does, "
                      "as when a firewall does not admit the pods' range {}",
                      probe.address, range),
          fmt::format("allow TCP port {} from {} in this node's firewall; `nft list "
                      "ruleset` shows its rules",
                      seen_.api_port, range));
    }
    return cause("API", node.name, "its pods cannot reach the API server at " + probe.address,
                 "check that it reaches the addresses of `kubectl get endpointslice kubernetes`");
  }

  Cause explain_dns(const CheckedNode& node, const Probe& probe) const {
    constexpr const char* kRestart = "`kubectl -n kube-system rollout restart deployment coredns`";
    if (is_known("DNS")) return std::nullopt;
    if (std::ranges::any_of(seen_.nodes, [](const auto& each) { return each.failed(Kind::pod); }))
      return std::nullopt;
    if (!seen_.dns_has_pods)
      return cause("DNS", "", "no pod of CoreDNS is ready",
                   "`kubectl -n kube-system describe pod -l k8s-app=kube-dns` shows why");
    if (probe.address != seen_.dns_service)
      return cause("DNS", node.name,
                   fmt::format("its pods ask the name server \"{}\", but the cluster's is {}",
                               probe.address, seen_.dns_service),
                   "if no node-local cache should be there: `kcluster upgrade node phase "
                   "kubelet-config && systemctl restart kubelet`");
    return cause("DNS", "",
                 probe.result == ProbeResult::no_record
                     ? "CoreDNS responds, but does not know the cluster's Services"
                     : "CoreDNS does not respond to pods on " + node.name,
                 std::string(kRestart) +
                     "; if that does not help, read its log and the ConfigMap "
                     "kube-system/coredns");
  }

  static constexpr auto npos = std::string::npos;
  const CheckEvidence& seen_;
  std::vector<Finding> found_;
};

}  // namespace

std::vector<Finding> explain_check(const CheckEvidence& seen) { return Explainer(seen).explain(); }

}  // namespace kcluster

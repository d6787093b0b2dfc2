#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "base/net.h"
#include "host/probe.h"

namespace kcluster {

/// One thing that `kcluster check` tries from inside a pod.
struct Probe {
  enum class Kind { pod, service, api, dns };
  Kind kind = Kind::pod;
  std::string address;    ///< dns: the pod's name server, which the node fills in
  std::string node = {};  ///< pod: where the other pod runs
  ProbeResult result = ProbeResult::not_tried;
  bool only_ping_works = false;  ///< pod: TCP has timed out, but the pod replies to a ping

  /// A pause pod listens on no port, so its refusal proves the path.
  bool passed() const {
    return result == ProbeResult::accepted ||
           (result == ProbeResult::closed && (kind == Kind::pod || kind == Kind::service));
  }
};

/// What a node is asked to try, and comes back with its answers.
struct NodeProbes {
  std::string pod;  ///< from whose network namespace; "": it did not start
  std::vector<Probe> probes;
  unsigned limit_ms = 1000;            ///< for each
  std::string virtual_ip;              ///< whose holders it looks for; "": none
  std::vector<std::string> holders;    ///< as status/virtual_ip.h names them
  std::vector<std::string> addresses;  ///< of the machine
  /// Of webhooks, to which a control plane connects from its own network. It leaves those that
  /// fail.
  std::vector<std::string> urls = {};
  /// The probes have passed before, and a policy now denies them. `is_denied` is the answer.
  bool tries_denial = false, is_denied = false;
};

/// A firewall rule that drops or rejects.
struct DropRule {
  std::string text;
  bool forward = false;  ///< else it is for packets to the node itself
  std::uint64_t packets = 0;
};

/// A chain of nftables at the forward hook whose policy is drop. A policy has no counter.
struct DropChain {
  std::string family, table, name;        ///< "inet", "filter", "forward"
  std::vector<std::string> accept_rules;  ///< as `nft list chain` prints them

  bool covers(Ip::Family packets) const;
};

/// A node's settings, which are read only after a probe has failed.
struct NodeNetwork {
  bool forwards_ipv4 = true, forwards_ipv6 = true;
  bool bypasses_iptables = false;  ///< its pods are on a bridge, and br_netfilter is off
  bool ufw = false;
  std::vector<DropRule> drop_rules;
  std::vector<std::string> unrouted;  ///< pod addresses to which only the default route leads
  std::string interface;              ///< that has the Node's address
  unsigned mtu = 0;
  std::vector<DropChain> drop_chains = {};  ///< those that iptables does not show
};

struct CheckedNode {
  std::string name, address;
  bool control_plane = false;
  bool probing = false;        ///< kcluster runs there, so it is checked from there, too
  std::string not_ready = {};  ///< why; "": it is Ready
  /// Each is "" unless that has failed.
  std::string pod_error = {}, probe_error = {}, kubelet_error = {}, exec_error = {};
  bool kubelet_responded = false, exec_worked = false;
  std::vector<std::string> pod_addresses = {};  ///< of the pod that the others try
  NodeProbes tried = {};
  /// Its drop_rules are those that counted packets while the failed probes were repeated.
  std::optional<NodeNetwork> network = {};
  std::string not_checked = {};  ///< why no test pod can run there, if that is no fault

  bool failed(Probe::Kind kind) const;
  /// False only if the machine was asked and lacks it.
  bool has_own_address() const;
};

/// What `kcluster check` saw; diagnosis/check_causes.h explains it.
struct CheckEvidence {
  std::vector<CheckedNode> nodes;
  std::string pod_subnet, virtual_ip;
  bool bridge = false;  ///< the pod network is kcluster's
  unsigned api_port = 0;
  std::string dns_service;   ///< its address; "": the cluster has none
  bool dns_has_pods = true;  ///< that are ready
  /// Findings that need no further explanation: shared addresses, the virtual IP, webhooks, APIs,
  /// and the pod network's own pods.
  std::vector<Finding> cluster_faults;
  bool uses_bgp = false, has_kube_proxy = true;
  /// Warnings of what could not be checked, besides the nodes' own.
  std::vector<Finding> not_checked = {};
  unsigned vxlan_port = 0;       ///< of kcluster's network; 0: it has no tunnel
  bool tunnel_offload = false;   ///< the cluster wants checksum offload in that tunnel
  bool claims_policies = false;  ///< the pod network says that it enforces NetworkPolicies
  bool has_seen_denial = false;  ///< on every node that was asked

  const CheckedNode& node(const std::string& name) const;
};

}  // namespace kcluster

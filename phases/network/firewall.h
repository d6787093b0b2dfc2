#pragma once
#include <optional>
#include <string>
#include <vector>

#include "kube/client.h"
#include "plan/cluster.h"
#include "ports/ports.h"

/// The firewall of the built-in network (kubernetes/firewall.h).
namespace kcluster {

// The cluster's part: firewall_share.cpp.

/// Whether the built-in network's ConfigMap says that it is on.
bool has_firewall(const Client& api);

/// Whether its DaemonSet is absent, or of an older version than this kcluster installs.
bool is_firewall_missing(const Client& api);
bool is_firewall_outdated(const Client& api);

/// Creates its objects, or updates them if they are outdated. Manual edits stay until then.
void install_firewall(const std::string& pod_subnet, const std::string& service_subnet,
                      Client& admin);
/// Its pods then stop, and leave their rules behind.
void uninstall_firewall(Client& admin);
/// Null: that node has none.
Json firewall_pod_on(const std::string& node, const Client& api);

/// Throws Error if something else enforces NetworkPolicies already.
void refuse_second_firewall(const Client& api);
/// "these begin to apply: NAMESPACE/NAME, …", or that there is none.
std::string policies_that_begin(const Client& api);

// `init`: firewall_choice.cpp.

/// Only warns if that fails: settle_firewall() judges.
void pull_firewall_image(const FirewallPlan& plan, Ports& ports);

/// What the cluster's setting is to become; nullopt: it stays as it is. A new network gets the
/// firewall unless the user has declined it, or it could not run, which is a warning.
/// Throws Error if the user has asked for it, and it cannot run.
std::optional<bool> settle_firewall(const PodNetworkPlan& plan, const Client& api, Ports& ports);

// A node's part: firewall_node.cpp.

/// kube-router's rules do not survive a reboot, and its pod starts beside all others. The guard
/// drops new connections of the pods in `ranges` that kube-router has not accepted. It starts at
/// every boot, and at once unless pods may be running, whose service it would interrupt.
void guard_pods(const std::vector<Cidr>& ranges, Files& files, System& system, const Tell& sink);

/// Removes the guard and kube-router's rules, if the node has had our firewall and its process has
/// ended. What cannot be removed yet is left to the next call.
void remove_stopped_firewall(Files& files, System& system, const Tell& sink);
/// The same at once, for a node that leaves the network.
void remove_firewall(Files& files, System& system, const Tell& sink);

}  // namespace kcluster

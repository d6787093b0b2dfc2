#pragma once
#include <string>
#include <string_view>

/// The firewall of the built-in pod network: kube-router, with only its controller for
/// NetworkPolicies (templates/firewall.yaml).
namespace kcluster::firewall {

/// Of its DaemonSet in kube-system and of its RBAC objects, and the label k8s-app of its pods.
inline constexpr const char* name = "kcluster-firewall";
inline constexpr const char* daemon_set_path =
    "/apis/apps/v1/namespaces/kube-system/daemonsets/kcluster-firewall";

inline constexpr const char* version = "v2.12.1";
inline constexpr const char* image = "docker.io/cloudnativelabs/kube-router:v2.12.1";

/// In the ConfigMap of the built-in network. Anything but "true" is off.
inline constexpr const char* setting = "networkPolicies";

/// A node has this unit from when it learns of the firewall until its rules are removed.
inline constexpr const char* guard_unit = "kcluster-firewall-guard.service";
inline constexpr const char* guard_path = "/etc/systemd/system/kcluster-firewall-guard.service";

/// Whether kube-router gives such a name to an iptables chain, or to an ipset.
bool is_chain(std::string_view chain);
bool is_ipset(std::string_view set);

/// How the user switches it on or off, as a remedy. `network` is "bridge", "vxlan" or "vxlan:PORT".
std::string how_to_switch(std::string_view network, bool on);

}  // namespace kcluster::firewall

#pragma once
#include <map>
#include <optional>
#include <string>

#include "host/system.h"
#include "kube/client.h"
#include "ports/ports.h"
#include "status/virtual_ip.h"

/// An address that the control planes share by VRRP, through a keepalived of kcluster's own.
/// ConfigMap kube-system/kcluster-virtual-ip names it; each control plane says in an annotation of
/// its Node where it is and whom it sends advertisements to.
namespace kcluster {

inline constexpr const char* kKeepalived = "/usr/sbin/keepalived";

/// "": the cluster has none.
std::string shared_virtual_ip(const Client& api);

/// For a copy of the cluster, whose control planes must not take the original's address.
void forget_virtual_ip(Client& api);

/// The interface of `own`. Throws Error (exit usage) unless `address` is another one of its subnet.
std::string virtual_ip_interface(const std::string& address, const std::string& own,
                                 const System& system);
void require_keepalived(const Files& files);

/// On the first control plane, which needs no API server for it.
void start_virtual_ip(const std::string& address, const std::string& own, Ports& ports);
/// Waits until the API answers at that URL, stores the address in the cluster, and joins.
void share_virtual_ip(const std::string& address, const std::string& url, Client& api,
                      Ports& ports);

/// If the cluster has one: takes part from now on, by a timer that runs sync_virtual_ip().
void join_virtual_ip(Client& api, Ports& ports);
/// Updates keepalived's peers. A newcomer starts only when the others know it, or it would hear
/// nobody and claim the address too. A node that was removed from the cluster stops.
void sync_virtual_ip(Client& api, Ports& ports);
/// Before this node's API server stops: if the node holds the address, another control plane takes
/// it now, not seconds later by the health check. A failure is only a warning.
void hand_over_virtual_ip(const Files& files, System& system, const Tell& sink);
void leave_virtual_ip(Files& files, System& system);

}  // namespace kcluster

#pragma once
#include <functional>
#include <memory>
#include <string>

#include "cri/cri.h"
#include "host/files.h"
#include "host/system.h"
#include "plan/seen.h"

namespace kcluster {

using OpenCri = std::function<std::shared_ptr<Cri>(const std::string& socket)>;

/// What is there on this node; changes and judges nothing. The runtime is asked for its cgroup
/// driver at the wanted socket, or at the only one there is when none is wanted; no answer leaves
/// it empty.
Seen observe_node(const Files& files, const System& system, const OpenCri& cri,
                  const std::string& cri_socket_wanted);

/// "systemd" or "cgroupfs"; "" if the runtime does not respond, or does not say.
std::string runtime_cgroup_driver(const OpenCri& cri, const std::string& socket);

/// Of the installed kubelet, "v1.36.3"; nullopt: there is none, or it says something else.
std::optional<std::string> kubelet_version(const System& system,
                                           const std::string& program = "kubelet");

/// The runtimes' sockets that exist, of those kubeadm knows: "unix:///var/run/crio/crio.sock".
std::vector<std::string> cri_sockets(const Files& files);

/// The one of the runtime that the kubelet was told to use, else the first that exists; "": none.
std::string kubelet_socket(const Files& files);

/// The address kubeadm would choose: that of the interface of the first default route (IPv4 before
/// IPv6) that has a global one, or else of the loopback interface. "" when there is none.
std::string default_address(const Files& files, const Facts& facts);

/// `address` if it is this machine's and the kubelet would register another one; else "".
std::string node_ip_for(const std::string& address, const Seen& seen);

/// This machine's address on the way to that host; "" if the default route leads there.
std::string address_towards(const std::string& host, const Files& files, const System& system);

}  // namespace kcluster

#pragma once
#include <string>

#include "base/event.h"
#include "host/files.h"
#include "kube/client.h"
#include "phases/reconfigure/plan/change.h"

namespace kcluster {

/// Replaces a control plane's address in its certificates, manifests and kubeconfigs.
void move_control_plane(const std::string& from, const std::string& to, Files& files, Time now);

/// Replaces the address of the same family in the kubelet's --node-ip, if it has that flag.
/// `from`: only that one; empty: whichever it is.
void move_kubelet(const std::string& from, const std::string& to, Files& files);

/// Lets the kubelet of a renamed host keep the name it is registered under, and says so.
void keep_registered_name(const std::string& hostname, Files& files, const Tell& tell);

/// Replaces the address wherever the cluster stores it: kubeadm-config, cluster-info, kube-proxy.
void publish_address(const NodeChange& change, Client& api);

}  // namespace kcluster

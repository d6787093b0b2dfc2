#pragma once
#include <functional>
#include <string>

#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "observe/etcd.h"
#include "plan/reset/plan.h"
#include "workflow/runner.h"

namespace kcluster {

/// A cluster as one of this machine's kubeconfigs reaches it.
struct Reached {
  Path path;  ///< of the kubeconfig
  Kubeconfig config;
  Client api;
};

/// How long the calls of a command that changes something are tried again: kubeadm's
/// timeouts.kubernetesAPICall.
inline constexpr Millis api_patience = std::chrono::minutes(1);

/// The kubeconfig's path as kubeadm finds it ("" when none was given).
Path kubeconfig_path(const std::string& given, const Ports& here);

/// Finds the kubeconfig as kubeadm does ("" when none was given) and opens the cluster, which a dry
/// run only looks at; nothing is said to it yet. Calls are tried again for as long as `patience`
/// says, 0: once.
Reached reach(const std::string& kubeconfig, Runner& runner, Millis patience = Millis(0));

/// Opens the etcd that this node knows of, for calls of which each may take that long; empty where
/// there is none, or where it cannot be asked: `unseen` gets the reason.
std::function<std::shared_ptr<const Etcd>(Millis)> etcd_here(const Ports& ports,
                                                             std::vector<std::string>& unseen);

/// What the flags name, the rest as this node has it.
EtcdSeen reach_etcd(const EtcdSeen& named, const Files& files);

/// The path of a file as the user named it, seen from where the command was started.
std::string absolute(const std::string& path);

/// How this node speaks to etcd; nullopt without endpoints or when a file is not there.
std::optional<EtcdAccess> etcd_access_of(const EtcdFiles& client, const Files& files);

/// $TMPDIR, else /var/tmp.
Path temporary_directory(const Ports& ports);

}  // namespace kcluster

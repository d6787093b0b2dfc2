#pragma once
#include <span>
#include <string_view>

#include "kubernetes/paths.h"

namespace kcluster {

// What a control plane consists of. Its certificates are in plan/certs/certificates.h, and whatever
// else a node's flags name is found in its manifests (observe/backup.h).

/// In the order in which they start: each needs the one before it.
inline constexpr const char* kControlPlanePods[] = {"etcd", "kube-apiserver",
                                                    "kube-controller-manager", "kube-scheduler"};
/// Those that have Kubernetes' version.
inline constexpr auto kKubernetesComponents = std::span(kControlPlanePods).subspan<1>();
/// Those of which only one instance in the cluster works at a time.
inline constexpr auto kElectedComponents = std::span(kControlPlanePods).subspan<2>();

/// Whether this node's API server stops responding without that component.
constexpr bool is_needed_for_api(std::string_view component) {
  return component == "kube-apiserver" || component == "etcd";
}

inline constexpr const char* kControlPlaneKubeconfigs[] = {
    paths::admin_conf, paths::super_admin_conf, paths::controller_manager_conf,
    paths::scheduler_conf, paths::kubelet_conf};

/// The files in the certificate directory that are the same on all control planes, without etcd's.
inline constexpr const char* kSharedKeyFiles[] = {
    "ca.crt", "ca.key", "front-proxy-ca.crt", "front-proxy-ca.key", "sa.key", "sa.pub"};

}  // namespace kcluster

#pragma once
#include <span>
#include <string_view>

#include "kubernetes/paths.h"

namespace kcluster {

// What a control plane consists of. Its certificates are in plan/certs/certificates.h, and whatever
// other files a node's flags name are found in its manifests (phases/backup/observe/backup.h).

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

/// The flags by which a control plane says where it serves, whom it trusts and where its data is.
/// Backup, restore, upgrade and join read them from the manifests, since users may change them.
namespace flag_names {
// kube-apiserver
inline constexpr const char* advertise_address = "advertise-address";
inline constexpr const char* secure_port = "secure-port";
inline constexpr const char* client_ca_file = "client-ca-file";
inline constexpr const char* tls_cert_file = "tls-cert-file";
inline constexpr const char* etcd_servers = "etcd-servers";
inline constexpr const char* encryption_config = "encryption-provider-config";
inline constexpr const char* shutdown_delay = "shutdown-delay-duration";
inline constexpr const char* watch_grace = "shutdown-watch-termination-grace-period";
// etcd
inline constexpr const char* data_dir = "data-dir";
}  // namespace flag_names

/// Whether the API server reads the file of that flag again when it changes.
constexpr bool is_reread_flag(std::string_view flag) {
  return flag == "authentication-config" || flag == "authorization-config";
}

/// A certificate that names its node's address, by the flags of its component.
struct ServingFlags {
  const char *component, *certificate, *key, *ca;
};
inline constexpr ServingFlags kServingCertificates[] = {
    {"kube-apiserver", flag_names::tls_cert_file, "tls-private-key-file",
     flag_names::client_ca_file},
    {"etcd", "cert-file", "key-file", "trusted-ca-file"},
    {"etcd", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file"},
};

}  // namespace kcluster

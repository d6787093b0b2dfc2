#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "config/documents.h"

namespace kcluster {

/// Where v1beta3 has extra arguments as a mapping.
inline constexpr std::string_view kArgumentMaps[] = {
    "/apiServer/extraArgs", "/controllerManager/extraArgs", "/scheduler/extraArgs",
    "/etcd/local/extraArgs", "/nodeRegistration/kubeletExtraArgs"};

/// Turns v1beta3 documents into the v1beta4 that kubeadm would migrate them to: maps of extra
/// arguments become lists sorted by name, the time limits move, external etcd's HTTP endpoints are
/// its endpoints. A warning for each. Lines of moved keys fall back to those of their old parents.
void migrate(std::vector<Document>& documents, Faults& faults);

/// A ClusterConfiguration of either API version as v1beta4.
Json migrated_cluster(Json cluster);

/// A v1beta4 ClusterConfiguration in the API version that the kubeadm of its kubernetesVersion
/// reads. Settings that v1beta3 lacks stay unless they have their default: that kubeadm only warns
/// of them. Throws Error (exit usage) for a repeated argument, which v1beta3 cannot hold.
Json stored_cluster(Json cluster);

/// The command that prints a file in the current API version.
std::string migrate_command(std::string_view source);

}  // namespace kcluster

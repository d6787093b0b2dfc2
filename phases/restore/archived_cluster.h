#pragma once
#include <string>
#include <vector>

#include "config/types.h"
#include "phases/backup/backup_file.h"

namespace kcluster {

/// Throws Error (exit usage) for a backup that has only etcd's data.
const ArchivedNode& archived_control_plane(const BackupFile& backup);

/// With the flags of the manifests and the kubelet's settings, for checks that must judge what
/// will run.
Config with_running_flags(Config config, const Files& files,
                          const std::vector<std::string>& kubelet_command);

/// The flags in kubeadm-flags.env, except those that follow from the runtime and the version.
std::vector<Arg> kubelet_extra_args_in(const Files& files);

/// What the archived control plane has, and one that joins with that configuration does not get:
/// "kube-apiserver --v", "the static pod kube-system/kube-vip". It shows no values.
std::vector<std::string> lacking_after_join(const ArchivedNode& archived,
                                            const ClusterConfiguration& cluster);

}  // namespace kcluster

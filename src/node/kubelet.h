#pragma once
#include "base/event.h"
#include "host/files.h"
#include "host/system.h"
#include "plan/kubelet.h"

namespace kcluster {

/// kubelet-start: with the kubelet at rest writes kubeadm-flags.env, instance-config.yaml and
/// config.yaml (0644) below /var/lib/kubelet, then starts it. A running kubelet whose files say the
/// same already is left alone. Without a kubelet unit the files are written and a warning is told.
void kubelet_start(const KubeletPlan& plan, Files& files, System& system, const Tell& tell);

/// kubelet-finalize/enable-client-cert-rotation: once the kubelet has a certificate of its own, its
/// kubeconfig points there, for its next start; nothing is done when it does so already.
void kubelet_finalize(const KubeletPlan& plan, Files& files);

/// The kubelet's configuration file, wherever its --config names it, with the new version's changes;
/// instance-config.yaml where an older kubeadm left none.
/// The running kubelet reads them when it starts next.
void upgrade_kubelet_config(const KubeletPlan& plan, Files& files);
/// Adds the node's present configuration to the plan, so that only the difference between
/// `old_version` and the version of `cluster` is applied to it.
void keep_kubelet_edits(ClusterConfiguration cluster, const std::string& old_version,
                        KubeletEdits kept, const Files& files, KubeletPlan& plan);
/// Whether that would change anything.
bool kubelet_config_is_due(const KubeletPlan& plan, const Files& files);

/// If the kubelet has the hardened profile, only root may read its unit and its configuration from
/// now on. systemd has to be reloaded afterwards.
void hide_hardened_kubelet_files(Files& files, System& system);

}  // namespace kcluster

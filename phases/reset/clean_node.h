#pragma once
#include <memory>

#include "base/event.h"
#include "base/report.h"
#include "cri/cri.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "plan/reset/plan.h"

namespace kcluster {

/// Leaves the kubelet stopped; warns when no unit runs it.
void stop_kubelet(System& system, const Tell& tell);

/// Kills and deletes containerd's task of that container.
using DeleteTask = std::function<void(const std::string& container)>;
/// Through ctr: a kubelet that stops while it starts a container can leave a task that the CRI
/// never deletes (containerd issue 11037).
DeleteTask delete_task_with_ctr(const std::string& cri_socket, System& system);

/// Removes the pods that a kubelet made, several at once. A pod that stays, or a runtime that does
/// not answer, is warned of: what is left is told at the end.
///
/// A network such as Calico needs the API to release a pod. Where it does not, and from the start if
/// the cluster ends with this node, the runtime gets a network that is only `loopback` for a moment.
void remove_pods(const std::function<std::shared_ptr<Cri>()>& open, bool cluster_goes_on, Files& files,
                 const Clock& clock, const Tell& tell, const DeleteTask& delete_task = {},
                 bool has_lost_etcd = false);

/// Takes this node's part in the bridge network away (remove_bridge()); what fails is warned of.
void leave_bridge(Files& files, System& system, const Tell& tell);

/// Takes kcluster's timers away, likewise.
void leave_timers(Files& files, System& system, const Tell& tell);

/// Unmounts what the kubelet mounted for pods and plugins, the last first. Foreign and busy mounts
/// stay, with a warning.
void unmount_volumes(const CleanupPlan& plan, const Files& files, System& system, const Tell& tell);

/// Removes what is ours in the managed folders, nothing else and never across a mount; the folders
/// stay.
void remove_files(const CleanupPlan& plan, Files& files, const System& system);

/// Notes where things lie, for a reset that runs again after a cut.
void note_hints(const ResetHints& hints, Files& files);

}  // namespace kcluster

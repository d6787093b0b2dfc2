#pragma once
#include <functional>
#include <memory>

#include "base/event.h"
#include "cri/cri.h"
#include "host/files.h"
#include "host/system.h"
#include "plan/rest.h"
#include "ports/read_ports.h"

namespace kcluster {

/// Takes static pods off this node while the kubelet is at rest: stops the kubelet, their
/// containers (etcd's last) and removes their pods, sets their manifests aside and starts the
/// kubelet again, a few seconds in all. Nothing to do for those that are aside already.
///
/// The rest ends whatever happens: before it begins, a note (paths::rest), a unit that runs at boot
/// ahead of the kubelet and a timer are laid down; when the command is gone, they recover().
/// They know that by the node's lock, so whoever calls a function here must hold it (hold_node).
void set_aside(const AsidePlan& plan, const std::function<std::shared_ptr<Cri>()>& runtime,
               Files& files, System& system, const Tell& tell);

/// Before a reboot: stops the kubelet, then these pods with etcd last, as no shutdown would.
/// The manifests stay. If no reboot follows, the kubelet starts again when the command is gone.
void stop_for_reboot(const AsidePlan& plan, const std::function<std::shared_ptr<Cri>()>& runtime,
                     Files& files, System& system, const Tell& tell);

/// For a change of the runtime itself. Stops the kubelet and removes every pod: first those that may
/// need the API for that, last the plan's, in order. The manifests stay. After `change`, whether it
/// fails or not, the kubelet starts again.
void with_all_pods_removed(const AsidePlan& plan, const std::function<void()>& change,
                           const std::function<std::shared_ptr<Cri>()>& runtime, Files& files,
                           System& system, const Dial& http, const Tell& tell);

/// For a change of the pod network. Stops the kubelet and removes those pods, which get the plan's
/// grace. After `change`, whether it fails or not, the kubelet starts again, and starts them anew.
void with_pods_removed(const AsidePlan& plan,
                       const std::function<std::vector<Sandbox>(const Cri&)>& choose,
                       const std::function<void()>& change,
                       const std::function<std::shared_ptr<Cri>()>& runtime, Files& files,
                       System& system, const Tell& tell);

/// Adds the API server to pods that include etcd, and returns whether it was missing. An API server
/// that outlives its etcd needs minutes to recover; a new one is ready in seconds.
bool restart_server_with_etcd(std::vector<std::string>& pods);

/// Replaces static pods in one step: with the kubelet at rest and their containers stopped, `put`
/// writes the manifests that the kubelet then runs, or puts them back; the old ones are aside
/// meanwhile. Cut off
/// before `put` is through, the old ones come back; afterwards the kubelet is started with the new.
void exchange(AsidePlan plan, const std::function<void()>& put,
              const std::function<std::shared_ptr<Cri>()>& runtime, Files& files, System& system,
              const Dial& http, const Tell& tell);

/// Puts one manifest back that was set aside; the running kubelet takes it up. Nothing to do when
/// it is not aside.
void put_back(const AsidePlan& plan, const std::string& pod, Files& files);
/// All of them, etcd's first.
void put_all_back(const AsidePlan& plan, Files& files);

/// What a command left that was cut off with the kubelet at rest: the manifests come back, the
/// kubelet starts. Whether there was such a note.
bool recover(Files& files, System& system);
/// The same when no command is at work.
void recover_if_cut_off(Files& files, System& system, const Tell& tell);

}  // namespace kcluster

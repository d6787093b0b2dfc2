#pragma once
#include <optional>
#include <string>

#include "config/duration.h"
#include "node/etcd/spare.h"
#include "plan/cluster.h"
#include "ports/ports.h"

namespace kcluster {

/// A component that has exited this often is not waited for any longer.
inline constexpr std::size_t kExitsToGiveUp = 3;

// etcd and the other components are stopped by restart_components(), or by the functions of
// node/rest.h if the kubelet has to stop too. Either way, await_restart() waits for them.

/// A component that was stopped and is expected back.
struct Restart {
  std::string component;
  Duration limit = std::chrono::minutes(4);
  /// Give up at its third exit. For callers that can roll back, since the API may be down
  /// meanwhile.
  bool gives_up_early = false;
  std::string goal = "to become healthy";  ///< "waiting for kube-scheduler …"
};

/// Waits until `missing` finds nothing. Throws Error with the cause and the component's last log
/// lines, at the limit or as soon as they show that waiting cannot help.
void await_restart(const Restart& restart, const Missing& missing, const ReadPorts& ports);

/// Why the API server, controller manager or scheduler is not healthy by its own probe; nullopt: it
/// is. `user` asks the API server.
std::optional<std::string> failed_probe(const std::string& component, const Endpoint& user,
                                        const ReadPorts& ports, const WaitPlan& plan = {});

}  // namespace kcluster

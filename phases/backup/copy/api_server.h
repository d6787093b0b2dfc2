#pragma once
#include <functional>
#include <string>

#include "kube/client.h"
#include "phases/backup/drill_room.h"

/// A copy of a cluster: an API server in front of a drill's etcd. It runs under a user ID of its
/// own, at the lowest priority, in its own root directory and network namespace. So it reaches
/// nothing else, and only root reaches it.
namespace kcluster {

struct ApiServerCopy {
  Json pod;            ///< of kube-apiserver
  const Files& files;  ///< which have what that pod mounts
  std::string cri_socket;
  /// Without that pod's image, the API server that runs here will do if it has the same minor
  /// version.
  bool accepts_other_patch = true;
};

/// Starts it in front of `etcd`, and runs the work with its administrator's client on a thread that
/// reaches no other server. Throws Error; this function and the client also throw the kinds of
/// copy/failures.h.
void with_api_server(const ApiServerCopy& copy, const DrillRoom& room, Program& etcd,
                     const Ports& ports, const std::function<void(const Client& api)>& work);

}  // namespace kcluster

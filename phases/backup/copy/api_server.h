#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "kube/client.h"
#include "phases/backup/drill_room.h"

/// A copy of a cluster: an API server in front of a drill's etcd. It runs as nobody, at the lowest
/// priority, in a root directory and a network namespace of its own, so it reaches nothing else.
namespace kcluster {

struct ApiServerCopy {
  Json pod;            ///< of kube-apiserver
  const Files& files;  ///< which have what that pod mounts
  std::string cri_socket;
  /// Without that pod's image, the API server that runs here will do if it has the same minor
  /// version.
  bool accepts_other_patch = true;
};

/// Throws Error if the node has too little free memory for one with a database of that size.
void require_memory_for_copy(const Files& files, std::uint64_t database = 0);

/// Starts it, and runs the work with its administrator's client on a thread that reaches no other
/// server. Throws Error, with its last words if it does not start.
void with_api_server(const ApiServerCopy& copy, const DrillRoom& room, const Ports& ports,
                     const std::function<void(const Client& api)>& work);

}  // namespace kcluster

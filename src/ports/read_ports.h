#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "cri/cri.h"
#include "etcd/etcd.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "http/http.h"

namespace kcluster {

using Dial = std::function<std::shared_ptr<Http>(const Endpoint&)>;

/// What checks, observers and waits read the node and the cluster through. Those that a caller does
/// not need may be left empty.
struct ReadPorts {
  const Files& files;
  const System& system;
  const Clock& clock;
  /// Throws Silence if nothing responds at that socket.
  std::function<std::shared_ptr<const Cri>(const std::string& socket)> cri = {};
  Dial http = {};
  std::function<std::optional<std::string>(const std::string& name)> environment = {};
  std::function<std::shared_ptr<const Etcd>(const EtcdAccess&)> etcd = {};

  std::string cri_socket = {};  ///< this node's, where the caller knows it
  /// How long `status` and `doctor` wait for one part's answers: an unhealthy node is slow.
  Millis patience{10000};

  std::shared_ptr<const Cri> runtime() const { return cri(cri_socket); }
};

}  // namespace kcluster

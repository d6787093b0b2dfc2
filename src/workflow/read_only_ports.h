#pragma once
#include <functional>
#include <memory>

#include "host/memory_files.h"
#include "host/memory_system.h"
#include "ports/ports.h"

namespace kcluster {

/// The peer, with a call before each request that would store something. A throw stops the request.
std::shared_ptr<Http> before_writes(std::shared_ptr<Http> peer,
                                    std::function<void(const Request&)> call);

/// The real node and cluster, for a dry run to plan from. Changes never reach them: those to the
/// node and to etcd stay in memory, and a write to an API server throws Error.
class ReadOnlyPorts {
 public:
  explicit ReadOnlyPorts(Ports& real);
  Ports& ports() { return ports_; }

 private:
  MemoryFiles files_;
  MemorySystem system_;
  Ports ports_;
};

}  // namespace kcluster

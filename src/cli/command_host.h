#pragma once
#include <functional>
#include <memory>
#include <string>

#include "config/machines.h"
#include "machines/transport/connection.h"
#include "workflow/runner.h"

namespace kcluster {

/// Stands in for this machine and its ssh, so that whole commands can run on machines in memory.
class CommandHost {
 public:
  virtual ~CommandHost() = default;
  virtual Platform platform() = 0;
  /// As Login::open.
  virtual std::unique_ptr<Connection> connect(const SshTarget& target,
                                              const std::function<void()>& responds) = 0;
  /// Gets the progress of a command with -f, from any thread.
  virtual void show(const std::string& machine, const Json& event) = 0;
};

}  // namespace kcluster

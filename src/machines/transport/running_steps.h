#pragma once
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "machines/transport/connection.h"

namespace kcluster {

/// The steps that a command has started on its machines, and has not seen end. They are systemd
/// units, so they outlive the command; its waits, drains and local hooks do not.
class RunningSteps {
 public:
  /// That connection, with its steps noted here. It must not outlive this object.
  std::unique_ptr<Connection> watch(const std::string& machine,
                                    std::unique_ptr<Connection> connection);

  /// "cka-worker1: join as a worker"
  std::vector<std::string> list() const;

 private:
  class Watched;

  mutable std::mutex lock_;
  std::map<std::string, std::string> summaries_;  ///< by machine, which runs one step at a time
};

}  // namespace kcluster

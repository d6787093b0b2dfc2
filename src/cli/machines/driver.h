#pragma once
#include <functional>

#include "cli/local_runner.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/session.h"
#include "config/machines.h"
#include "machines/executor/executor.h"
#include "machines/transport/login.h"

namespace kcluster {

MachinesFile read_machines_file(const std::string& name, const Ports& ports);

/// This end of a command over several machines. Connections open at their first use.
struct Driver {
  /// `yes` answers the question of a plan.
  Driver(const Globals& globals, const MachinesOptions& options, bool yes = false);

  /// As the executor's. An interruption also says what goes on.
  void locked(const std::function<void()>& work);

  LocalRunner runner;
  MachinesFile file;
  Board board;
  Login login;
  Fleet fleet;
  Executor executor;
};

}  // namespace kcluster

#pragma once
#include <functional>

#include "cli/local_runner.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/session.h"
#include "config/machines.h"
#include "machines/fleet.h"
#include "machines/login.h"

namespace kcluster {

MachinesFile read_machines_file(const std::string& name, const Ports& ports);

/// This end of a command over several machines. Connections open at their first use.
struct Driver {
  Driver(const Globals& globals, const MachinesOptions& options);

  /// Runs work that changes machines, with all of them locked. An interruption says what goes on.
  /// A dry run takes no lock.
  void locked(const std::function<void()>& work);

  LocalRunner runner;
  MachinesFile file;
  Board board;
  Login login;
  Fleet fleet;
};

}  // namespace kcluster

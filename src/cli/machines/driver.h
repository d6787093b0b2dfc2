#pragma once
#include <functional>
#include <optional>
#include <set>

#include "cli/local_runner.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/session.h"
#include "config/machines.h"
#include "machines/executor/executor.h"
#include "machines/transport/login.h"
#include "machines/transport/running_steps.h"

namespace kcluster {

MachinesFile parse_machines_file(std::string_view text, const std::string& name,
                                 const Ports& ports);
MachinesFile read_machines_file(const std::string& name, const Ports& ports);

/// This end of a command over several machines. Connections open at their first use.
struct Driver {
  /// `yes` answers the question of a plan. A file that is `given` stands for that of the options.
  Driver(const Globals& globals, const MachinesOptions& options, bool yes = false,
         std::optional<MachinesFile> given = {});

  /// As the executor's. An interruption also says what goes on.
  void locked(const std::function<void()>& work);

  /// As the fleet's. If all that failed are workers that cannot be reached, the remedy says how to
  /// leave them out.
  void require_no_failure() const;

  LocalRunner runner;
  MachinesFile file;
  /// By --only and --except. The fleet has left out the workers among them.
  std::set<std::string> left_out;
  bool has_selection;
  Board board;
  Login login;
  RunningSteps steps;
  Fleet fleet;
  Executor executor;
};

/// Throws Error with all failures if none responds and is in a cluster.
std::string first_control_plane(Driver& driver);

}  // namespace kcluster

#pragma once
#include <memory>

#include "cli/output.h"
#include "cli/session.h"
#include "workflow/runner.h"

namespace kcluster {

/// Owns this machine's real ports, the signal handler and the progress display.
class LocalMachine {
 protected:
  explicit LocalMachine(const Globals& globals);
  ~LocalMachine();
  Platform platform();

 private:
  struct Parts;
  CommandHost* host_;
  std::unique_ptr<Parts> parts_;
};

/// The runner of the chosen command on this machine. It is a dry run if --dry-run was given.
class LocalRunner : private LocalMachine, public Runner {
 public:
  explicit LocalRunner(const Globals& globals);

  /// Real ones, also in a dry run. They are for the programs that a plan needs, such as helm, and
  /// for the temporary files of those.
  Ports ports_for_tools() { return platform().ports; }
};

/// Makes the command call `workflow(*options, runner)` and print its results.
template <class Options, class Workflow>
void runs_workflow(CLI::App& command, Session& session, std::shared_ptr<Options> options,
                   Workflow workflow) {
  runs(command, session, [&globals = session.globals, options, workflow] {
    LocalRunner runner(globals);
    workflow(*options, runner);
    print_results(runner.ports().report, globals.output);
  });
}

}  // namespace kcluster

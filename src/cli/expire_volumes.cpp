#include <CLI/App.hpp>

#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/session.h"
#include "phases/volumes/command.h"

namespace kcluster {

void add_expire_volumes(CLI::App& command, Session& session) {
  auto options = std::make_shared<ExpireVolumesOptions>();
  auto* install = command.add_flag("--install-timer", options->install_timer,
                                   "install a systemd timer that does this each minute");
  command.add_flag("--remove-timer", options->remove_timer, "remove the timer")->excludes(install);
  add_dry_run(command);
  add_output(command, session.globals);
  runs(command, session, [&session, options] {
    LocalRunner runner(session.globals);
    run_volume_expiry(*options, runner);
    print_outcome(runner.ports().report, would_change(runner), session.globals.output);
  });
}

}  // namespace kcluster

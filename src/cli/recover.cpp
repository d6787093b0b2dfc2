#include <CLI/App.hpp>

#include "cli/local_runner.h"
#include "cli/session.h"
#include "kubernetes/paths.h"
#include "node/rest.h"
#include "phases/certs/pair.h"
#include "phases/reboot/own_machine.h"

namespace kcluster {

void add_recover(CLI::App& command, Session& session) {
  struct Options {
    bool uncordon = false, at_boot = false;
  };
  auto options = std::make_shared<Options>();
  command.add_flag("--uncordon", options->uncordon,
                   "instead, wait until this node is ready, and lift the cordon of kcluster's");
  command.add_flag("--at-boot", options->at_boot, "do that after the next boot")->needs("--uncordon");
  runs(command, session, [&session, options] {
    LocalRunner runner(session.globals);
    auto& ports = runner.ports();
    if (options->at_boot) return install_uncordon_unit(ports);
    if (options->uncordon) return uncordon_after_boot(ports);
    recover_if_cut_off(ports.files, ports.system, ports.tell);
    if (const auto held = ports.system.lock(paths::rest_lock)) finish_pair(ports.files);
  });
}

}  // namespace kcluster

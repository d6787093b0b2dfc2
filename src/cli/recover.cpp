#include "cli/local_runner.h"
#include "cli/session.h"
#include "kubernetes/paths.h"
#include "node/rest.h"
#include "phases/certs/pair.h"
#include "phases/reboot/own_machine.h"

namespace kcluster {

void add_recover(CLI::App& command, Session& session) {
  auto* uncordon = command.add_flag(
      "--uncordon", "instead, wait until this node is ready, and lift the cordon of kcluster's");
  const auto* later =
      command.add_flag("--at-boot", "do that after the next boot")->needs(uncordon);
  runs(command, session, [&session, uncordon, later] {
    LocalRunner runner(session.globals);
    auto& ports = runner.ports();
    if (later->count() > 0) return install_uncordon_unit(ports);
    if (uncordon->count() > 0) return uncordon_after_boot(ports);
    recover_if_cut_off(ports.files, ports.system, ports.tell);
    if (const auto held = ports.system.lock(paths::rest_lock)) finish_pair(ports.files);
  });
}

}  // namespace kcluster

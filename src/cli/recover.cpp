#include "cli/local_runner.h"
#include "cli/session.h"
#include "kubernetes/paths.h"
#include "node/rest.h"
#include "phases/certs/pair.h"

namespace kcluster {

void add_recover(CLI::App& command, Session& session) {
  runs(command, session, [&session] {
    LocalRunner runner(session.globals);
    auto& ports = runner.ports();
    recover_if_cut_off(ports.files, ports.system, ports.tell);
    if (const auto held = ports.system.lock(paths::rest_lock)) finish_pair(ports.files);
  });
}

}  // namespace kcluster

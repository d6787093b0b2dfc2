#include "cli/bare_short_flag.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/program.h"
#include "cli/local_runner.h"
#include "workflow/history.h"

namespace kcluster {

void refuse_bare_short_flag(const std::string& command, const Globals& globals) {
  LocalRunner runner(globals);
  if (called_as_kubeadm() || !was_set_up_from_file(runner.observed().files)) return;
  throw Error(
      "-f without a file is ambiguous on a node that `kcluster apply` manages; nothing was changed",
      fmt::format("for this node alone, run `kcluster {0}` without -f; for all machines of a file, "
                  "run `kcluster {0} --file FILE`",
                  command),
      Exit::usage);
}

}  // namespace kcluster

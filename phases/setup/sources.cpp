#include "phases/setup/plan/sources.h"

#include "machines/executor/action_run.h"
#include "manifest/template.h"

namespace kcluster {

void RepairSources::run(ActionRun& run) const {
  // write_file keeps a file's mode. Its text may hold a password, so that is no argument.
  for (const auto& [path, text] : run.remote().facts().due_sources)
    require_success(run.remote().run_program(
        {"bash", "-c",
         std::string(find_template("setup-common.sh").text) + R"(write_file "$0" <input)", path},
        text));
}

NotYet RepairSources::missing(ActionRun& run) const {
  return unless(run.remote().facts().due_sources.empty(), "its sources are as they were");
}

}  // namespace kcluster

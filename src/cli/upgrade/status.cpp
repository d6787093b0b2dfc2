#include <fmt/format.h>

#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/upgrade/command.h"
#include "host/rfc3339.h"
#include "phases/upgrade/drain.h"
#include "phases/upgrade/workflow.h"

namespace kcluster {
namespace {

using State = BegunUpgrade::State;

std::string next_step(const BegunUpgrade& begun) {
  switch (begun.state) {
    case State::open:
      return fmt::format(
          "interrupted in phase {}\n  to continue:  kcluster upgrade apply {}\n  to roll back: "
          "kcluster upgrade rollback\n",
          begun.row.empty() ? "before the first" : begun.row, begun.spec.to);
    case State::going_back:
      return "the rollback was interrupted; to continue it: kcluster upgrade rollback\n";
    case State::finished:
      return "finished; can be rolled back until a kubelet is upgraded: kcluster upgrade "
             "rollback\n";
    case State::undone:
      return "rolled back\n";
  }
  return "";
}

Result result_of(const std::optional<BegunUpgrade>& begun) {
  if (!begun) return {"upgrade", nullptr, "no upgrade was started on this node\n"};
  const auto& spec = begun->spec;
  return {
      "upgrade",
      {{"id", spec.id},
       {"node", begun->saved.seen.name},
       {"from", spec.from},
       {"to", spec.to},
       {"started", rfc3339(spec.began)},
       {"state", words_of(begun->state)},
       {"phase", begun->row},
       {"backup", begun->backup}},
      fmt::format("upgrade of {} from {} to {}, started {}\n{}{}", begun->saved.seen.name,
                  spec.from, spec.to, rfc3339(spec.began), next_step(*begun),
                  begun->backup.empty() ? "" : fmt::format("previous state: {}\n", begun->backup))};
}

Result drain_of(const DrainedNode& drained) {
  return {"drained",
          {{"node", drained.node}, {"version", drained.version}, {"cordoned", drained.ours}},
          fmt::format("{} was drained for {}; to continue: kcluster upgrade node --drain\n",
                      drained.node, drained.version)};
}

}  // namespace

void add_upgrade_status(CLI::App& command, Session& session) {
  add_output(command, session.globals);
  runs(command, session, [&session] {
    LocalRunner runner(session.globals);
    auto& ports = runner.ports();
    const auto begun = read_upgrade(ports.files);
    ports.report.results.push_back(result_of(begun));
    if (const auto blocker = begun ? upgrade_rollback_blocker(begun->spec.id, runner) : "";
        !blocker.empty())
      ports.report.results.push_back(
          {"rollbackBlockedBy", blocker,
           "`" + blocker + "` has run since, so it can no longer be rolled back\n"});
    if (const auto drained = read_drained(ports.files))
      ports.report.results.push_back(drain_of(*drained));
    print_results(ports.report, session.globals.output);
  });
}

}  // namespace kcluster

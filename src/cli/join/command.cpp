#include "cli/join/command.h"

#include <CLI/App.hpp>

#include "base/text.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "cli/terminal.h"
#include "phases/join/workflow.h"

namespace kcluster {
namespace {

/// Words of `phase`: names of the table first, then perhaps the endpoint, as kubeadm takes it.
std::string phase_name(std::vector<std::string> words, JoinFlags& flags) {
  if (words.size() > 1 && words.back().find(':') != std::string::npos) {
    flags.endpoint = words.back();
    words.pop_back();
  }
  return join(words, "/");
}

void run_join(const Globals& globals, const JoinOptions& options, const std::string& phase) {
  LocalRunner runner(globals);
  PreparedJoin prepared =
      prepare_join(options, phase.empty() ? Scope::whole : Scope::part, runner.observed());
  if (prepared.finished && phase.empty()) {
    print_text("This node has already joined the cluster; nothing was changed.\n");
    return;
  }
  run_join_phases(prepared, phase, runner, [&] {
    print_outcome(runner.ports().report, would_change(runner), globals.output);
  });
}

}  // namespace

void add_join(CLI::App& command, Session& session) {
  auto options = std::make_shared<JoinOptions>();
  command.add_option("api-server-endpoint", options->flags.endpoint, "HOST:PORT of the API server");
  add_table_command(
      command, session,
      {phase_list<JoinPlan>(join_table()), [options](CLI::App& c) { add_join_flags(c, *options); },
       [&session, options](const auto& words) {
         run_join(session.globals, *options, phase_name(words, options->flags));
       },
       "the phase, then its part, then the API server's HOST:PORT", 3});
}

}  // namespace kcluster

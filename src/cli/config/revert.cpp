#include <CLI/App.hpp>

#include "cli/config/command.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "phases/repair/revert.h"

namespace kcluster {
namespace {

struct RevertFlags {
  RevertOptions options;
  std::string timeout = "2m";
};

void run_config_revert(const Globals& globals, RevertFlags flags) {
  flags.options.timeout = parse_timeout(flags.timeout);
  LocalRunner runner(globals);
  auto& results = runner.observed().report.results;
  const auto show = [&](const Result& result) {
    if (globals.output == "text") print_text(result.words);
    std::fflush(stdout);
    results.push_back({result.name, result.value, ""});
  };
  revert_changes(flags.options, show, runner);
  print_results(runner.observed().report, globals.output);
}

}  // namespace

void add_config_revert(CLI::App& config, Session& session) {
  auto* command = config.add_subcommand(
      "revert", "undo an edit that has broken this node, and check that it works again");
  auto flags = std::make_shared<RevertFlags>();
  command->add_option("file", flags->options.targets,
                      "a file, or FILE:LINE for one difference, as doctor prints it; default: all "
                      "that doctor blames");
  command->add_flag("--missing-objects", flags->options.missing_objects,
                    "recreate the objects of init that were deleted");
  command->add_option("--timeout", flags->timeout,
                      "how long the node may take to become healthy (default 2m)");
  add_dry_run(*command);
  add_output(*command, session.globals);
  runs(*command, session, [&session, flags] { run_config_revert(session.globals, *flags); });
}

}  // namespace kcluster

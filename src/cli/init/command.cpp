#include "cli/init/command.h"

#include "base/text.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "cli/terminal.h"
#include "node/endpoint/api_balancer.h"
#include "phases/init/table.h"
#include "phases/init/workflow.h"
#include "phases/network/virtual_ip_commands.h"

namespace kcluster {
namespace {

void print_standing(const std::string& output) {
  if (output != "text") return print_value({{"finished", true}, {"changed", false}}, output);
  print_text("Already initialized with this configuration; nothing was changed.\n");
}

void run_init(const Globals& globals, const InitOptions& options, const std::string& phase) {
  check_phase_names(phase, options.flags.skip_phases);
  check_phase_flags(phase, options.phase);
  LocalRunner runner(globals);
  const Prepared prepared = begin_init(options, phase, runner);
  if (prepared.finished && phase.empty()) return print_standing(globals.output);
  if (options.phase.print_manifest) return print_addons(prepared.plan, phase);
  if (!prepared.joins_later())  // the first control plane may have it already
    require_virtual_ip(options.virtual_ip, prepared.plan.wait.advertise_address, runner.observed());
  if (prepared.plan.api_balancer && phase.empty())
    require_api_balancer(runner.observed().files, runner.observed().system);
  const auto show = [&] {
    print_outcome(runner.ports().report, would_change(runner), globals.output);
  };
  if (phase.empty()) return run_whole_init(prepared, options, runner, show);
  run_init_phase(prepared, phase, runner);
  show();
}

}  // namespace

void add_init(CLI::App& command, Session& session) {
  auto options = std::make_shared<InitOptions>();
  add_table_command(
      command, session,
      {phase_list<InitPlan>(init_table()), [options](CLI::App& c) { add_init_flags(c, *options); },
       [&session, options](const auto& words) {
         run_init(session.globals, *options, join(words, "/"));
       },
       "the phase, then its part", 2,
       [options](CLI::App& c) { add_init_phase_flags(c, options->phase); }});
}

}  // namespace kcluster

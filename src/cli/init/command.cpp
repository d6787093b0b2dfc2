#include "cli/init/command.h"

#include <fmt/format.h>

#include "base/text.h"
#include "cli/node.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "cli/virtual_ip.h"
#include "config/node_range.h"
#include "phases/init/table.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

void print_standing(const std::string& output) {
  if (output != "text") return print_value({{"finished", true}, {"changed", false}}, output);
  fmt::print("Already initialized with this configuration; nothing was changed.\n");
}

/// Faults are told before anything is written, and be it a lock. Then the node is looked at again,
/// for another command may have changed it since: half of its files would look like another's.
Prepared prepare_held(const InitOptions& options, const std::string& phase, Node& node) {
  const auto scope = phase.empty() ? Scope::whole : Scope::part;
  const auto input = read_init_input(options, node.observed(), phase);
  auto prepared = prepare_init(input, options, scope, node.observed(), phase);
  if (prepared.settled.init.dry_run) return prepared;
  node.hold();
  Ports quiet = node.observed();
  quiet.tell = {};  // the warnings are told
  return prepare_init(input, options, scope, quiet, phase);
}

void run_init(const Globals& globals, const InitOptions& options, const std::string& phase) {
  check_phase_names(phase, options.flags.skip_phases);
  check_phase_flags(phase, options.phase);
  Node node(globals, Node::Effects::real);
  const Prepared prepared = prepare_held(options, phase, node);
  if (prepared.finished && phase.empty()) return print_standing(globals.output);
  if (options.phase.print_manifest) return print_addons(prepared.plan, phase);
  require_virtual_ip(options.virtual_ip, prepared.plan.wait.advertise_address, node.observed());
  if (prepared.settled.init.dry_run) node.rehearse();
  node.expect(prepared.settled.init.node.name, first_node_ranges(prepared.settled.cluster));
  const auto show = [&] {
    print_outcome(node.ports().report, node.would_change(), globals.output);
  };
  if (phase.empty()) return run_whole(prepared, options, node.ports(), node.stop(), show);
  run_steps(init_steps(prepared, node.ports(), phase), node.ports().tell, node.stop());
  show();
}

}  // namespace

void check_phase_names(const std::string& phase, const std::vector<std::string>& skipped) {
  check_names({phase, skipped}, row_names<InitPlan>(init_table()));
}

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

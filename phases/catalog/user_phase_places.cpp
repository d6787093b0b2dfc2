#include "phases/catalog/user_phase_places.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>

#include "base/error.h"
#include "base/text.h"
#include "node/user_phases/declared.h"
#include "phases/certs/renew.h"
#include "phases/init/table.h"
#include "phases/join/table.h"
#include "phases/reconfigure/table.h"
#include "phases/reset/remove_node.h"
#include "phases/reset/table.h"
#include "phases/upgrade/drain.h"
#include "phases/upgrade/table.h"

namespace kcluster {
namespace {

struct OpenCommand {
  std::vector<RowName> phases;
  bool has_checks = false, rolls_back = false;
};

std::map<std::string, OpenCommand> open_commands() {
  auto upgrade_node = row_names(upgrade_table());
  for (const auto& table : {upgrade_drain_table(), upgrade_return_table()})
    std::ranges::move(row_names(table), std::back_inserter(upgrade_node));
  return {{"init", {row_names(init_table()), true}},
          {"join", {row_names(join_table()), true}},
          {"reset", {row_names(reset_table())}},
          {"upgrade apply", {row_names(upgrade_table()), true, true}},
          {"upgrade node", {upgrade_node, true, true}},
          {"reconfigure apply", {row_names(change_table()), false, true}},
          {"reconfigure node", {row_names(change_table()), false, true}},
          {"certs renew", {row_names(renew_table())}},
          {"node remove", {row_names(node_remove_table())}}};
}

void check_declaration(const UserPhase& phase, const std::string& command) {
  const auto refuse = [&](const std::string& what, const std::string& remedy) {
    throw Error(phase.source + ": " + what, remedy, Exit::usage);
  };
  const auto commands = open_commands();
  const bool is_check = phase.place == UserPhase::Place::preflight;
  std::vector<std::string> names, anchors;
  for (const auto& [name, open] : commands)
    if (open.has_checks || !is_check) names.push_back(name);
  if (std::ranges::count(names, command) == 0)
    refuse(fmt::format("the command \"{}\" runs no {} of yours", command,
                       is_check ? "checks" : "phases"),
           "use one of " + join(names, ", "));
  for (const auto& row : commands.at(command).phases) anchors.push_back(row.path);
  if (!is_check && std::ranges::count(anchors, phase.anchor) == 0) {
    const auto near = did_you_mean(phase.anchor, anchors);
    refuse(fmt::format("`kcluster {}` has no phase \"{}\"", command, phase.anchor),
           near ? "did you mean " + *near + "?" : "use one of " + join(anchors, ", "));
  }
  if (!phase.undo.empty() && !commands.at(command).rolls_back)
    refuse(fmt::format("`kcluster {}` is never rolled back, so `undo` would not run", command),
           "remove it; what init or join has set up is undone by a phase of reset");
}

}  // namespace

void check_user_phase_places(const std::vector<UserPhase>& declared) {
  for (const auto& phase : declared)
    for (const auto& command : phase.commands) check_declaration(phase, command);
}

void check_user_phase_places(const Files& files) {
  check_user_phase_places(read_declarations(files));
}

}  // namespace kcluster

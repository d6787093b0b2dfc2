#pragma once
#include <span>
#include <string>
#include <vector>

#include "base/finding.h"
#include "node/user_phases/program.h"
#include "workflow/runner.h"

namespace kcluster {

/// The user's phases of one command. Their steps must not outlive the runner.
class UserPhases {
 public:
  /// Throws as declared_phases() does, and for an unknown name in the selection. What `facts` lacks
  /// of the node is read from its files. `transaction` is the ID of one that can be rolled back.
  UserPhases(PhaseFacts facts, Selection selection, Runner& runner, std::string transaction = {});

  /// The due steps of the table, with the user's in their places.
  template <class Plan>
  std::vector<Step> steps(std::span<const Phase<Plan>> table, const Plan& plan,
                          Ports& ports) const {
    return among(due_steps(table, plan, ports, selection_), row_names(table));
  }
  /// The same for steps that were taken from a table with these rows.
  std::vector<Step> among(std::vector<Step> due, const std::vector<RowName>& rows) const;

 private:
  Step step_of(const UserPhase& phase) const;

  PhaseFacts facts_;
  Selection selection_;
  Runner& runner_;
  std::string transaction_;
  std::vector<UserPhase> phases_;
};

/// The steps that undo the user's phases which began in that transaction, the last one first.
std::vector<Step> user_undo_steps(const std::string& transaction, PhaseFacts facts, Runner& runner);

/// Runs the user's preflight checks for `facts.command`.
std::vector<Checked> run_user_checks(PhaseFacts facts, const ReadPorts& look);

/// The failed check for declarations that are wrong.
Checked invalid_user_phases(const std::string& why);

}  // namespace kcluster

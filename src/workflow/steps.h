#pragma once
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "workflow/phase.h"

namespace kcluster {

/// Which rows of a table are due. Names as in the table, "certs" (a whole group) or "certs/ca".
struct Selection {
  std::string only;               ///< `phase NAME [CHILD]`; empty: the whole table
  std::vector<std::string> skip;  ///< --skip-phases
};

/// The group of the phases that users declare (phases/user). No table has it.
inline constexpr std::string_view kUserPhases = "user";

/// A leaf that is due, bound to its plan and ports.
struct Step {
  std::string name, summary;  ///< "certs/ca"
  std::function<void()> run;
  bool wanted = true;  ///< false: told as skipped, not run
  bool read_only = false, needs_cluster_lock = false, skip_in_dry_run = false;  ///< as in Phase
  std::string needs = {};
  bool background = false;
  std::function<void()> ahead = {};
  std::string group_summary = {};  ///< empty for a phase outside any group
};

/// A leaf of a table by its path, before anything is bound.
struct RowName {
  std::string path, summary;
  bool group = false, hidden = false;
};

/// Whether "certs", "certs/all" or "certs/ca" stands for the leaf at that path.
bool names_phase(const std::string& name, const std::string& path);

/// Whether the leaf at path is selected; skipping wins.
bool selected(const Selection& selection, const std::string& path);

/// Throws Error (exit usage) for a selected or skipped name that is in no table, with the nearest
/// one. Names in kUserPhases pass.
void check_names(const Selection& selection, const std::vector<RowName>& rows);

/// Every row of a table, groups before their children.
template <class Plan>
std::vector<RowName> row_names(std::span<const Phase<Plan>> table, const std::string& above = {}) {
  std::vector<RowName> names;
  for (const auto& row : table) {
    names.push_back(
        {above + std::string(row.name), std::string(row.summary), !row.rows.empty(), row.hidden});
    auto below = row_names<Plan>(row.rows, above + std::string(row.name) + "/");
    names.insert(names.end(), below.begin(), below.end());
  }
  return names;
}

template <class Plan>
Step bind_phase(const Phase<Plan>& phase, std::string path, const Plan& plan, Ports& ports) {
  return {.name = std::move(path),
          .summary = std::string(phase.summary),
          .run = [&plan, &ports, phase] { phase.run(plan, ports, phase.name); },
          .wanted = phase.wanted(plan),
          .read_only = phase.read_only,
          .needs_cluster_lock = phase.needs_cluster_lock(plan),
          .skip_in_dry_run = phase.skip_in_dry_run,
          .needs = std::string(phase.needs),
          .background = phase.background};
}

/// The due leaves below one row of the top level; the first has the group's `ahead`.
template <class Plan>
std::vector<Step> group_steps(const Phase<Plan>& row, const Plan& plan, Ports& ports,
                              const Selection& selection) {
  std::vector<Step> steps;
  std::vector<std::string_view> due;
  const bool wanted = row.wanted(plan);
  for (const auto& leaf : row.rows) {
    std::string path = std::string(row.name) + "/" + std::string(leaf.name);
    if (!selected(selection, path)) continue;
    due.push_back(leaf.name);
    steps.push_back(bind_phase(leaf, std::move(path), plan, ports));
    steps.back().group_summary = row.summary;
    steps.back().wanted &= wanted;
    steps.back().read_only |= row.read_only;
  }
  if (row.ahead && wanted && !steps.empty())
    steps.front().ahead = [&plan, &ports, ahead = row.ahead, due] { ahead(plan, ports, due); };
  return steps;
}

/// The due leaves of a whole table. Plan and ports must outlive the steps.
template <class Plan>
std::vector<Step> due_steps(std::span<const Phase<Plan>> table, const Plan& plan, Ports& ports,
                            const Selection& selection) {
  check_names(selection, row_names<Plan>(table));
  std::vector<Step> steps;
  for (const auto& row : table) {
    if (row.run && selected(selection, std::string(row.name)))
      steps.push_back(bind_phase(row, std::string(row.name), plan, ports));
    auto below = group_steps<Plan>(row, plan, ports, selection);
    std::move(below.begin(), below.end(), std::back_inserter(steps));
  }
  return steps;
}

}  // namespace kcluster

#pragma once
#include "base/report.h"
#include "machines/executor/members.h"
#include "machines/plan/fleet_plan.h"
#include "phases/apply/file_record.h"

/// Whether a plan is the one that its user means.
namespace kcluster {

struct ReviewChoices {
  bool asks_nobody = false;  ///< --yes
  bool is_on_purpose = false;
  std::string fingerprint = {};  ///< of the only plan that may run; "": any may
};

class PlanReview {
 public:
  /// `results` are those that show the plan.
  PlanReview(FileVersion own, const FleetPlan& plan, const std::vector<Result>& results,
             Members& members);

  /// Throws Error (exit preflight) for a plan that must not run with these choices. A dry run only
  /// refuses another fingerprint.
  void enforce(const ReviewChoices& choices, bool dry_run) const;

  /// What stands before the plan, and what after it.
  Result file_result() const;
  Result fingerprint_result(bool dry_run) const;

  bool has_concerns() const { return has_changes_ && !concerns_.empty(); }
  /// Whether the cluster has the file once the plan has run.
  bool may_be_recorded() const { return has_changes_ || concerns_.empty(); }

 private:
  FileVersion own_;
  std::optional<FileVersion> last_;
  std::vector<std::string> concerns_;
  bool has_changes_, is_other_cluster_ = false;
  std::string fingerprint_;
};

}  // namespace kcluster

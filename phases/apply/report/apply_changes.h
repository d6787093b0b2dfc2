#pragma once
#include "base/report.h"
#include "plan/machines/survey.h"

/// The details of an `apply` plan.
namespace kcluster {

enum class Diffs { left_out, shown };

/// What each step does to each object of an add-on. A diff shows no value of a Secret.
Result addon_changes_result(const AddonPlan& plan, Diffs diffs);

/// The files that change on the machines. In text they appear only with their diffs, since the
/// plan's table names them.
Result file_changes_result(const Survey& survey, Diffs diffs);

}  // namespace kcluster

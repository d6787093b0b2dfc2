#pragma once
#include <string>
#include <vector>

#include "base/report.h"
#include "phases/certs/plan/rotation.h"

namespace kcluster {

/// What a stage does, and what it asks of the administrator.
std::string stage_description(const Rotation& rotation);

/// "rotation": its stage, who still has to do it, and what comes next. `pods`: that need a restart.
Result rotation_result(const Rotation& rotation, const std::vector<std::string>& pending,
                       const std::vector<std::string>& pods);
Result finished_rotation_result(const Rotation& rotation);

}  // namespace kcluster

#pragma once
#include <vector>

#include "plan/machines/survey.h"

namespace kcluster {

/// What the file asks for that cannot be done.
std::vector<Finding> apply_faults(const MachinesFile& file, const Survey& survey,
                                  const ApplyChoices& choices);

}  // namespace kcluster

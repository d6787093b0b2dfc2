#pragma once
#include <string>

#include "plan/machines/survey.h"

namespace kcluster {

/// Whether `apply` repairs what `doctor` has found on that machine under that name of a cause.
/// `api_works`: no control plane has a cause that keeps the cluster from signing a certificate.
bool apply_repairs(const std::string& cause, const SeenMachine& machine, const MachinesFile& file,
                   bool api_works);

}  // namespace kcluster

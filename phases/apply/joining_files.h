#pragma once
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"

namespace kcluster {

/// Throws Error (exit preflight) if a control plane that is about to join lacks a file which the
/// configuration names and the leader has, and which `files` does not give it.
void check_files_of_joining_control_planes(const MachinesFile& file, const Survey& survey,
                                           Fleet& fleet);

}  // namespace kcluster

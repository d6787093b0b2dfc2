#pragma once
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

namespace kcluster {

/// Sets Survey::access_changes, and warns of a role that the cluster lacks.
void survey_users(const MachinesFile& file, Fleet& fleet, const Ports& here, Survey& survey);

/// At the end of a run: creates the bindings in namespaces that are new, and gives each control
/// plane its copy of the list.
void settle_access(const MachinesFile& file, const std::string& leader, Fleet& fleet,
                   const Ports& here);

}  // namespace kcluster

#pragma once
#include "config/machines.h"
#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"
#include "workflow/runner.h"

namespace kcluster {

/// Notes in the survey which control planes need their backup timer installed, and what that
/// changes. If this user has no lasting credentials, timers that are installed stay as they are.
void survey_backup_timers(const MachinesFile& file, const Ports& here, const Fleet& fleet,
                          Survey& survey);

/// Adds which backups the next one deletes, where the retention changes.
void survey_retention(const MachinesFile& file, Fleet& fleet, Runner& runner, Survey& survey);

}  // namespace kcluster

#pragma once
#include <optional>

#include "phases/backup/observe/backup.h"
#include "phases/reconfigure/plan/change.h"
#include "plan/machines/file_sets.h"
#include "ports/read_ports.h"

namespace kcluster {

/// The edit that points containerd to the set's hosts files and gives it the set's logins; all
/// other lines stay. nullopt: none is needed. Throws Error where the user's own settings are in the
/// way.
std::optional<FileEdit> plan_containerd_config(const FileSet& set, const ReadPorts& ports);

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

#include "host/clock.h"
#include "phases/backup/archived_node.h"

/// A backup plans its own restore in memory, so that people learn what would not come back while
/// the machine still exists. Each result is a sentence.
namespace kcluster {

/// By the archive alone, for a blank machine with the same name and address.
std::vector<std::string> restore_gaps(const ArchivedNode& archived, Time now);

/// What a backup of this node takes. Its warnings include the gaps, and every file that a restore
/// would not bring back as it is here. `configuration`: the stored one, as YAML; "": not known.
BackupSeen observe_and_try_backup(const Files& files, const std::string& configuration, Time now);

}  // namespace kcluster

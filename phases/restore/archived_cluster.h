#pragma once
#include <string>

#include "config/types.h"
#include "phases/backup/backup_file.h"

namespace kcluster {

/// The configuration of the control plane that an archive was taken on: the stored one with what
/// was changed by hand in its manifests, or, where the API server was down at the time, the one
/// that its files imply. `archived`: its files. Throws Error (exit usage) for a backup without
/// keys.
Config archived_configuration(const BackupFile& backup, const Files* archived, const Ports& ports);

}  // namespace kcluster

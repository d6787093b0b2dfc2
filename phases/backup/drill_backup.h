#pragma once
#include <string>

#include "phases/backup/backup_file.h"
#include "phases/backup/drill.h"
#include "workflow/runner.h"

namespace kcluster {

struct DrillOptions {
  BackupChoice backup;
  std::string work_dir, binary, cri_socket;
};

struct DrilledBackup {
  std::string name;
  DrillSeen seen;
  std::vector<std::string> gaps;  ///< as BackupFile::gaps() gives them
};

/// `kcluster etcd drill`: opens the backup and tries to restore it. A failed comparison is no
/// Error.
DrilledBackup drill_backup(const DrillOptions& options, Runner& runner);
/// The same for one that is open, and known to the user by `name`.
DrillSeen drill_opened(const DrillOptions& options, const BackupFile& backup,
                       const std::string& name, Runner& runner);

/// What is said of a backup that has passed.
std::string drill_verdict(bool has_gaps);

/// Throws Error with each difference between the backup and the restored etcd.
void require_drill_passed(const DrillSeen& seen, const std::string& name);

}  // namespace kcluster

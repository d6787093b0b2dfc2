#pragma once
#include <string>

#include "phases/backup/backup_file.h"
#include "phases/backup/drill.h"
#include "workflow/runner.h"

namespace kcluster {

struct DrillOptions {
  BackupChoice backup;
  std::string work_dir, binary, cri_socket;
  /// Objects that the copy's API server cannot read are only a warning, as for a timer.
  bool tolerates_unreadable = false;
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

/// Opens the backup as a cluster, as with_api_server() does. A plain snapshot gets this node's API
/// server and keys. The ports must be real ones, also in a dry run.
void with_copy_of(const BackupFile& backup, const DrillOptions& options, Ports ports,
                  const std::stop_token& stop, const std::function<void(const Client& api)>& work);

/// What is said of a backup that has passed.
std::string drill_verdict(bool has_warnings);

/// Throws Error with each difference between the backup and the restored etcd.
void require_drill_passed(const DrillSeen& seen, const std::string& name);

}  // namespace kcluster

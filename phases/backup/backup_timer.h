#pragma once
#include <map>
#include <string>
#include <vector>

#include "host/files.h"
#include "kubernetes/paths.h"
#include "phases/backup/backup_destination.h"

namespace kcluster {

/// What a timer needs and has no other way to find: credentials, the store's CA, a key from
/// `apply`.
inline const Path kBackupTimerFiles = Path(paths::state) / "backup-timer";

/// The key of an encrypted backup, as a timer gets it.
struct BackupKeyFile {
  std::string path;
  bool is_public = false;
};

struct BackupTimerPlan {
  std::vector<std::string> arguments;   ///< of kcluster
  std::map<std::string, Secret> files;  ///< by their names in kBackupTimerFiles
};

/// With the store's settings as they are now: a timer has neither the user's variables nor their
/// home. Throws Error (exit usage).
BackupTimerPlan plan_backup_timer(const BackupRequest& request, const BackupKeyFile& key,
                                  const std::string& schedule, const Ports& ports);

/// Installs the timer that repeats the request, whose place has to be a directory or a bucket.
void install_backup_timer(const BackupRequest& request, const BackupKeyFile& key,
                          const std::string& schedule, Runner& runner);

void remove_backup_timer(Ports& ports);

}  // namespace kcluster

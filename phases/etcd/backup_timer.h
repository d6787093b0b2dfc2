#pragma once
#include <string>

#include "phases/etcd/take_backup.h"

namespace kcluster {

/// Installs the timer that repeats the request, whose place has to be a directory. `key_file` is
/// for an encrypted backup.
void install_backup_timer(const BackupRequest& request, const std::string& key_file,
                          const std::string& schedule, Ports& ports);

}  // namespace kcluster

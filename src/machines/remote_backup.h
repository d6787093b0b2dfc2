#pragma once
#include <string>

#include "archive/sealed_file.h"
#include "machines/fleet.h"
#include "phases/etcd/take_backup.h"

namespace kcluster {

struct RemoteBackup {
  const BackupRequest& request;
  const BackupTarget& target;
  const SealSource& seal;
  std::string key_flag;  ///< tells the machine whether its input is a key or a passphrase
};

/// Takes the backup on the first control plane that can, and saves it on this machine.
void back_up_remotely(const RemoteBackup& backup, const MachinesFile& file, Fleet& fleet,
                      Ports& ports);

}  // namespace kcluster

#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "archive/unpack.h"
#include "config/machines.h"
#include "host/files.h"
#include "machines/executor/fleet.h"
#include "phases/backup/backup_names.h"

namespace kcluster {

/// The backups on the disks of a file's control planes, as if they were in one directory. Both
/// arguments must outlive it.
class ControlPlaneBackups {
 public:
  ControlPlaneBackups(const MachinesFile& file, Fleet& fleet) : file_(file), fleet_(fleet) {}

  /// Warns of each control plane that it cannot ask.
  std::vector<StoredBackup> list();
  /// The names in that directory beside the backups, after list().
  std::vector<std::string> list_beside(const std::string& directory);
  /// Of a backup that list() has returned, or of "DIRECTORY/NAME": "MACHINE:PATH".
  std::string location(const std::string& name) const;
  void download(const std::string& name, const TakeBytes& take) const;

 private:
  struct Place {
    std::string machine, path;
  };

  void list_on(const std::string& machine, std::vector<StoredBackup>& all);

  const MachinesFile& file_;
  Fleet& fleet_;
  std::map<std::string, Place> places_;
  std::set<std::pair<std::string, Path>> directories_;  ///< each after its machine
};

/// Replaces an empty location by the directory of this node's scheduled backups. Throws Error (exit
/// usage) if there is none.
void use_own_backups(const Files& files, std::string& location);

}  // namespace kcluster

#pragma once
#include <optional>
#include <string>
#include <vector>

#include "config/machines.h"
#include "kube/client.h"
#include "ports/ports.h"

/// Which versions of its Machines file a cluster has had.
namespace kcluster {

struct FileVersion {
  std::string digest;  ///< of MachinesFile::content
  std::string path, by;
  Time time{};
  std::string commit = {};    ///< the last one that has changed it; "": it is not in git
  bool is_committed = false;  ///< it has no changes since

  /// "cluster.yaml (commit 1a2b3c4)"
  std::string title() const;
};

/// The file as it is on this computer.
FileVersion version_of(const MachinesFile& file, const Ports& ports);

/// The oldest first. Throws as Client does.
std::vector<FileVersion> applied_versions(const Client& api);
/// Unless the cluster has that version already.
void record_version(const FileVersion& version, Client& api);

/// Why that version is behind the cluster's, as a sentence; "": it is not. Somebody who edits their
/// own file back by hand knows what they do.
std::string why_stale(const FileVersion& own, const std::vector<FileVersion>& applied,
                      const System& system);

}  // namespace kcluster

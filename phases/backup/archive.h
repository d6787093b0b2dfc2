#pragma once
#include <vector>

#include "archive/archive.h"
#include "archive/sealed_file.h"
#include "base/json.h"
#include "host/clock.h"
#include "phases/backup/backup.h"
#include "phases/backup/backup_names.h"

namespace kcluster {

/// A whole cluster's backup.
struct ArchivePlan {
  Path file;
  std::vector<Path> files;      ///< of the node, read when the snapshot is there
  Json about = Json::object();  ///< for the manifest: versions, images, members
  std::string configuration;    ///< ClusterConfiguration as YAML; "": not known
  const SealSource* seal = nullptr;
};

namespace archive {
inline constexpr const char* snapshot_name = "snapshot.db";
inline constexpr const char* configuration_name = "cluster/ClusterConfiguration.yaml";
inline constexpr const char* files_folder = "files";
}  // namespace archive

/// Saves snapshot, files and manifest as one archive (archive/archive.h), 0600, sealed on demand;
/// the snapshot as save_snapshot does. It gets its name only once it has been opened again.
SnapshotReport save_archive(const BackupFrom& from, const ArchivePlan& plan, Files& files,
                            const Clock& clock, const Advance& pace, const Tell& sink);

/// What an archive's manifest says of its snapshot.
Json snapshot_manifest(const SnapshotReport& snapshot);

/// As open_archive(). Also throws Error if it has no snapshot, or more bytes of files than a
/// restore holds in memory.
ArchiveSeen open_backup_archive(const FileBytes& bytes);

}  // namespace kcluster

#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "archive/archive.h"
#include "config/types.h"
#include "host/memory_files.h"
#include "phases/backup/observe/backup.h"

namespace kcluster {

/// The control plane on which a backup was taken.
class ArchivedNode {
 public:
  /// From an archive that was checked.
  ArchivedNode(const ArchiveSeen& archive, const FileBytes& bytes);
  /// From the node itself, as an archive of `seen` will have it.
  ArchivedNode(const BackupSeen& seen, const Files& files, std::string configuration);

  /// Its files with their links, modes and owners, to be read like a node's own.
  const std::shared_ptr<const Files>& files() const { return files_; }
  /// The same, to be edited.
  std::unique_ptr<MemoryFiles> copy_files() const;

  /// False for an archive of version 0.3.0 or earlier, whose record is empty.
  bool has_record() const { return has_record_; }
  const NodeRecord& record() const { return record_; }
  /// What the backup said when it was taken.
  const std::vector<std::string>& warnings() const { return warnings_; }
  /// Whether those say that it lacks the file. It is only known of archives without a record: the
  /// others have stored each gap of their restore in the words that a plan uses.
  bool has_warned_of(const Path& lacked) const;
  /// The cluster's kubeadm-config; nullopt: it could not be read.
  std::optional<ClusterConfiguration> stored_configuration() const;
  /// That, corrected by what ran. It only serves checks, and files that the archive lacks.
  const Config& configuration() const;

 private:
  struct File {
    Path path;
    unsigned mode = 0600;
    Secret content;
  };

  std::vector<File> archived_;
  NodeRecord record_;
  bool has_record_ = true;
  std::vector<std::string> warnings_;
  std::string configuration_;
  std::shared_ptr<const Files> files_;
  mutable std::optional<Config> running_;  ///< read when it is first needed
};

/// `stored` with the node's name and address, and with the version, networks, endpoint and etcd
/// that its files show.
Config running_configuration(const std::optional<ClusterConfiguration>& stored, const Files& files);

/// A flag in the manifest of a control-plane component; "": it is not set, or there is no manifest.
std::string component_flag(const Files& files, const std::string& component,
                           const std::string& name);
/// The file that such a flag names, as the host sees it.
std::string component_file(const Files& files, const std::string& component,
                           const std::string& name);

}  // namespace kcluster

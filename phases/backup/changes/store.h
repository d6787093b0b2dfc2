#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "phases/backup/backup_store.h"

/// The files of changes beside the backups of a store.
namespace kcluster {

/// One file, as its name describes it.
struct StoredChanges {
  std::string backup;  ///< the name of the one that it continues
  /// Stands for etcd's history and the backup's key. Only a node with both the same may continue.
  std::string lineage;
  std::int64_t from = 0, to = 0;  ///< as in FrameHeader
  Time time = {};
  /// A digest of revision `to`, by which the next writer sees that etcd still has the same past.
  std::string mark = {};
  bool follows_gap = false;  ///< its backup was taken out of turn, to begin the changes again
  std::uint64_t size = 0;

  std::string name() const;
  /// nullopt unless it is exactly a name that name() gives.
  static std::optional<StoredChanges> parse(const std::string& name);
};

/// The files that continue one backup, by their first revision. They may overlap.
struct ChangeChain {
  std::vector<StoredChanges> files;

  /// The last file that can be reached without a gap; nullptr if it has no file.
  const StoredChanges* end() const;
  /// Whether files lie behind a gap.
  bool has_gap() const;
  bool follows_gap() const;
};

class ChangeStore {
 public:
  explicit ChangeStore(BackupStore& store) : store_(store) {}

  /// By the names of their backups. The store is listed once; put() and remove() keep that up.
  const std::map<std::string, ChangeChain>& chains() const;
  ChangeChain chain_of(const std::string& backup) const;
  void list_again() const { chains_.reset(); }

  std::string location(const StoredChanges& file) const;
  std::unique_ptr<FileBytes> open(const StoredChanges& file) const;
  /// Reads it back, and throws Error if other bytes come.
  void put(const StoredChanges& file, const FileBytes& bytes);
  void remove(const StoredChanges& file);
  void remove_chain(const std::string& backup);

  /// The store's backups, each with the size of its changes added, and with `is_extra` set.
  std::vector<StoredBackup> backups_with_changes() const;

 private:
  BackupStore& store_;
  mutable std::optional<std::map<std::string, ChangeChain>> chains_;
};

}  // namespace kcluster

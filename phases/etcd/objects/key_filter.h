#pragma once
#include <set>
#include <string>
#include <vector>

#include "host/stream.h"
#include "phases/backup/changes/change.h"
#include "phases/backup/copy/stored_kinds.h"
#include "phases/etcd/objects/selection.h"

namespace kcluster {

StoredKey stored_key_of(const SavedObject& saved);

/// Which of etcd's keys a selection means, before any API server has read a backup.
class KeyFilter {
 public:
  enum class Match {
    none,
    nearby,  ///< it is in the same namespace, and may have been deleted together with them
    included,
    named,
  };

  /// `kinds` are those of the running cluster. If it lacks a type, nothing matches.
  KeyFilter(const ObjectSelection& selection, const std::vector<StoredKind>& kinds);

  Match match(const StoredKey& key) const;
  /// Whether a sound snapshot may have what is named. That spares the start of a copy.
  bool may_be_in(const FileBytes& snapshot) const;

 private:
  void add(const StoredKind& kind, const std::string& name);

  std::string space_;
  bool is_everything_ = false;
  std::set<std::string> whole_spaces_, whole_types_;
  std::set<std::pair<std::string, std::string>> names_;  ///< each after its type
};

}  // namespace kcluster

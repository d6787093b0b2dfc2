#pragma once
#include <map>
#include <optional>
#include <vector>

#include "phases/etcd/objects/key_filter.h"

namespace kcluster {

struct Deletion {
  StoredKey key;
  std::int64_t revision = 0;  ///< at which it began
  Time time = {};

  /// "configmaps/prices in shop"
  std::string title() const;
};

/// The deletions that an undelete takes back.
struct Accident {
  Deletion first;
  std::optional<Deletion> earlier = {};  ///< the last one before them that the selection also means
};

/// Finds the last deletion of what the user names. Deletions that follow each other within a minute
/// count as one, unless going back further would lose a change of one of the deleted objects.
class AccidentFinder {
 public:
  explicit AccidentFinder(const KeyFilter& filter) : filter_(filter) {}

  /// In the order of their revisions. One that has been added already is ignored.
  void add(const KeyChange& change);
  std::optional<Accident> find() const;

 private:
  struct Entry : Deletion {
    KeyFilter::Match match;
    std::int64_t last_write;  ///< of the object, or of its contents, before the deletion
  };

  void add_deletion(Entry entry, bool is_routine);
  bool is_second_try(const Entry& entry) const;
  std::optional<std::size_t> latest() const;

  const KeyFilter& filter_;
  std::vector<Entry> entries_;
  std::map<std::string, std::size_t> going_spaces_;  ///< into entries_, by name
  std::int64_t revision_ = 0;
};

}  // namespace kcluster

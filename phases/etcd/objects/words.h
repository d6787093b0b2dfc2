#pragma once
#include <functional>
#include <string>
#include <vector>

#include "base/error.h"
#include "phases/backup/copy/stored_kinds.h"

/// The words with which kubectl's users name objects.
namespace kcluster {

/// The backup lacks what the user has named, or has it only half deleted. An older one may do.
class NotInBackup : public Error {
 public:
  NotInBackup(const std::string& what, const std::string& remedy_)
      : Error(what, remedy_, Exit::usage) {}
};

struct ObjectTarget {
  std::vector<const StoredKind*> kinds;  ///< several for "cm,secrets", or a category such as "all"
  std::string name;                      ///< "": all their objects
  std::string word;                      ///< as it was typed, for messages
};

/// Reads TYPE, TYPE/NAME and TYPE NAME. A built-in kind wins over a custom one of the same name.
/// `has` says whether a word that is a type is also the name of an object of that kind. Throws
/// NotInBackup for an unknown type, and Error (exit usage) for one that fits several kinds.
std::vector<ObjectTarget> targets_of(
    const std::vector<std::string>& words, const std::vector<StoredKind>& kinds,
    const std::function<bool(const StoredKind& kind, const std::string& name)>& has);

}  // namespace kcluster

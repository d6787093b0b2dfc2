#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "kube/client.h"
#include "phases/etcd/objects/saved_object.h"

/// The objects in a copy of a backup.
namespace kcluster {

struct ObjectSelection {
  std::string space;               ///< "": all namespaces
  std::vector<std::string> words;  ///< as targets_of() reads them; none: all
  /// For an undelete: also what belongs to those objects and what they need, with their field
  /// owners.
  bool with_related = false;
  /// Of each object, only what the table of objects_result() needs. Not with related ones.
  bool only_rows = false;
  bool all_namespaces = false;             ///< an undelete needs it if it has no namespace
  std::vector<std::string> excluded = {};  ///< TYPE or TYPE/NAME; what they own is left out, too
};

/// Throws NotInBackup, and Error if a selected kind cannot be read. Warns of a kind among which it
/// could not look for related objects.
std::vector<SavedObject> select_objects(const ObjectSelection& selection, const Client& copy,
                                        const Tell& sink);

}  // namespace kcluster

#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/event.h"
#include "base/report.h"
#include "kube/client.h"

/// The objects in a copy of a backup.
namespace kcluster {

struct ObjectSelection {
  std::string space;               ///< "": all namespaces, and what is in none
  std::vector<std::string> words;  ///< TYPE or TYPE/NAME; none: all
  /// Also the Namespaces, PersistentVolumes and definitions that those need.
  bool with_dependencies = false;
};

/// Throws Error (exit usage) for a type or a name that the backup does not have.
std::vector<Json> select_objects(const ObjectSelection& selection, const Client& copy,
                                 const Tell& tell);

/// "" for a custom resource, whatever it calls itself.
std::string builtin_kind(const Json& object);
/// Whether the cluster makes such an object again by itself, or needs none.
bool is_made_by_controller(const Json& object);

/// Without what the cluster fills in by itself, and so differs between two objects that say the
/// same.
Json declared_part(Json object);

/// nullopt also if the cluster no longer has its kind.
std::optional<Json> live_object(const Json& object, const Client& api);

/// A List. With a cluster, only those that it has lost or changed.
Result objects_result(std::vector<Json> objects, const Client* cluster, bool shows_secrets);

}  // namespace kcluster

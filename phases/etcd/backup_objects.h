#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/report.h"
#include "kube/client.h"

/// The objects in a copy of a backup.
namespace kcluster {

struct ObjectSelection {
  std::string space;               ///< "": all namespaces, and what is in none
  std::vector<std::string> words;  ///< TYPE or TYPE/NAME; none: all
  /// Also the Namespaces, PersistentVolumes, Calico tiers and definitions that those need.
  bool with_dependencies = false;
  /// Of each object, only what the table of objects_result() needs. Not with dependencies.
  bool only_rows = false;
};

/// Throws Error if a selected kind cannot be read, and with exit usage for a type or a name that
/// the backup does not have.
std::vector<Json> select_objects(const ObjectSelection& selection, const Client& copy);

/// The tier of one of Calico's policies; "" for any other object.
std::string calico_tier_of(const Json& object);
bool is_calico_tier(const Json& object);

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

#pragma once
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "phases/addons/cluster.h"

/// Asks the API server, by dry runs, what applying an object would do.
namespace kcluster {

/// What becomes of a field that a controller has set to another value.
enum class Conflicts {
  leave,
  take_except_from_kubernetes,  ///< such as the replicas that an autoscaler holds
  take
};

struct FieldRules {
  std::string manager;
  std::function<Conflicts(const Json& object)> conflicts;
  /// Whether an entry of managedFields is from an earlier way of applying the same object. Its
  /// fields go away unless the object still has them.
  std::function<bool(const Json& entry)> is_predecessor = {};
  /// If this is set, only those of its fields go away that this version of the object has.
  std::function<Json(const Json& object)> last_version = {};
};

struct Comparison {
  Json wanted;       ///< without the fields that are left to controllers
  Json live = {};    ///< null: it is absent
  Json result = {};  ///< null: the server has refused it
  Response refusal = {};
  std::map<std::string, std::vector<std::string>> taken = {}, left = {};  ///< fields, by manager
  bool inherits = false;  ///< the result lacks what only its predecessors had

  bool differs() const;
  std::string refusal_message() const;
};

/// The cluster must serve the objects' API versions.
std::vector<Comparison> compare_with_cluster(const std::vector<Json>& objects,
                                             const FieldRules& rules, AddonCluster& cluster);

/// Whether the server would accept the object if it did not exist.
bool can_be_created(const Json& object, AddonCluster& cluster);

}  // namespace kcluster

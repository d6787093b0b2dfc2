#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "phases/addons/cluster.h"
#include "plan/machines/addons.h"

namespace kcluster {

struct DeletionVerdict {
  std::string objection = {};   ///< "": the object may go
  std::string flags = {};       ///< that would lift the objection; "": none does
  bool for_dependents = false;  ///< the objection is about what would go with it
  /// The guarded objects that go with it, which the user has allowed.
  std::vector<ObjectChange> dependents = {};

  /// The objection, with the way to overrule it.
  std::string text() const;
};

/// Every deletion passes this guard, whether kcluster, Helm or a controller would carry it out. It
/// protects claims, volumes, namespaces and CRDs, objects that existed before an add-on had them,
/// and those that the file lists. Such an object goes only if --allow-delete names it, also where
/// it would only follow its owner, its namespace or its CRD.
class DeletionGuard {
 public:
  DeletionGuard(const AddonPlan& plan, const AddonRecords& records, AddonCluster& cluster)
      : plan_(plan), records_(records), cluster_(cluster) {}

  /// A replacement comes back, so the file may still list it. A hook is made to be deleted.
  enum class Purpose { removal, replacement, hook };
  /// `existed`: it was there before, although no record says so yet.
  DeletionVerdict judge(const Json& live, Purpose purpose, bool existed = false);

  /// Whether --allow-delete names it.
  bool is_named(const Json& object);
  /// The words of --allow-delete that have named no object so far.
  std::vector<std::string> unused_names() const;

 private:
  struct Guarded {
    Json identity;
    std::string what;  ///< "the volume claim shop/data"
  };

  void read_rules();
  void find_dependents();
  void add_to_ancestors(const Json& live, const Guarded& guarded);
  std::vector<Json> parents_of(const Json& live);
  void add_volume_of(const Json& claim, std::vector<ObjectChange>& dependents);

  const AddonPlan& plan_;
  const AddonRecords& records_;
  AddonCluster& cluster_;
  bool has_rules_ = false;
  std::set<std::string> listed_, kept_, used_names_;
  /// By key: the guarded objects that would go with an object.
  std::optional<std::map<std::string, std::vector<Guarded>>> dependents_;
  std::map<std::string, Json> owners_;  ///< those that were read, by key
};

/// Whether its kind alone keeps it from being pruned.
bool is_guarded_kind(const Json& object);

/// "--allow-delete KIND/NAMESPACE/NAME"
std::string allow_delete_flag(const Json& object);

}  // namespace kcluster

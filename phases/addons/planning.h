#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "phases/addons/cluster.h"
#include "phases/addons/guard.h"
#include "plan/machines/addons.h"

namespace kcluster {

/// What earlier steps of the run will have done. A dry run cannot see it, so a refusal is final
/// only if none of this could change it.
struct Upcoming {
  bool objects = false;              ///< anything that an admission check may look at
  bool workloads = false;            ///< such as an operator, which may create kinds and namespaces
  bool api = false;                  ///< the API server is upgraded, or gets other features
  std::set<std::string> keys = {};   ///< of the objects that are written
  std::set<std::string> kinds = {};  ///< "GROUP/KIND" of the CRDs among them

  void note(const Json& object, const std::string& key);
  bool defines_kind_of(const Json& object) const;
};

/// What the plans of all add-ons share. Each step makes its plan again just before it runs.
struct Planning {
  Planning(AddonCluster& cluster_, AddonPlan plan_);
  Planning(const Planning&) = delete;
  Planning& operator=(const Planning&) = delete;

  const AddonRecord* record_of(const std::string& addon) const;
  /// By add-on: the records that have that object.
  const std::map<std::string, AddonObject>& recorded(const std::string& key) const;
  /// The add-ons that list the object, in their order. The last one's version counts.
  const std::vector<std::string>& listers(const std::string& key);

  void refuse(const std::string& addon, const std::string& what, const std::string& remedy,
              const std::string& origin = {});
  /// Throws one Error (exit preflight) with all that was refused.
  void require_no_faults() const;

  AddonCluster& cluster;
  AddonRecords records;
  AddonPlan plan;
  DeletionGuard guard;
  Upcoming upcoming;

 private:
  std::map<std::string, std::map<std::string, AddonObject>> recorded_;
  std::map<std::string, std::vector<std::string>> listers_;
  std::string faults_;
};

/// Leaves in `fresh` only what `shown` has too, unless Helm carries it out. Throws Error if that
/// would skip a deletion: the user has to see it first.
void keep_to_the_plan(const AddonChange& shown, AddonChange& fresh, AddonCluster& cluster);

}  // namespace kcluster

#pragma once
#include <set>

#include "phases/etcd/objects/relations.h"
#include "phases/etcd/undelete/plan.h"

/// What has to be back before what.
namespace kcluster {

/// The steps of one stage do not depend on each other, and those of a lower one come first.
int stage_of(const UndeleteStep& step);

/// What an object waits for.
class Prerequisites {
 public:
  explicit Prerequisites(const SavedObject& saved) : saved_(saved), named_(references_of(saved)) {}

  /// Whether that step, which has not succeeded, feeds or guards the object.
  bool include(const UndeleteStep& step) const;

 private:
  const SavedObject& saved_;
  std::set<NeededObject> named_;
};

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

#include "phases/etcd/objects/saved_object.h"

/// Whether two objects say the same. What is sent to the server is in undelete/plan.h.
namespace kcluster {

/// Without what the cluster fills in by itself. `kind` is as SavedObject::kind() gives it.
Json compared_part(const std::string& kind, Json object);

/// The addresses of a LoadBalancer Service, with commas between them; "" if it has none.
std::string outside_addresses(const Json& service);

struct FieldDifference {
  /// "spec.replicas (3, now 1)". Text values are left out, because they may be secrets.
  std::string words;
  bool is_addition = false;  ///< only the live object has that field
  /// Whether something of the backup is gone. That is not so for an addition, an annotation or the
  /// number of replicas, which controllers change all the time.
  bool is_loss = false;
};

std::vector<FieldDifference> differences(const SavedObject& saved, const Json& live);

/// The first few of them.
std::string differences_text(const std::vector<FieldDifference>& all);

}  // namespace kcluster

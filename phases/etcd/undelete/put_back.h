#pragma once
#include <map>
#include <optional>
#include <string>

#include "phases/etcd/undelete/plan.h"
#include "phases/etcd/undelete/writer.h"

/// The requests of one step. Each function can be repeated.
namespace kcluster {

/// The object's place is not free yet.
class StillDeleting : public Silence {
 public:
  StillDeleting(const Json& live, const SavedObject& saved);

  Time since;  ///< for a pod, the end of its grace period
};

/// Writes the object, and returns it as the server has it. Throws as ObjectWriter does, and
/// StillDeleting.
Json put_back(const UndeleteStep& step, const UndeleteChoices& choices, const ObjectWriter& writer);

/// Whether complete() has anything to do.
bool is_incomplete(const UndeleteStep& step, const Json& live);

/// By an owner's UID in the backup, its present one; "": it is gone, and does not come back.
using OwnerUids = std::map<std::string, std::string>;

/// Gives the object its owners and field owners, and withdraws its request for an address. Throws
/// Silence while it does not have that address.
Json complete(const UndeleteStep& step, Json live, const OwnerUids& owners,
              const ObjectWriter& writer);

}  // namespace kcluster

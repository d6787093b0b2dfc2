#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/json.h"

/// What brings objects of a backup back into a running cluster. Pure.
namespace kcluster {

/// An object carries it until its owners are back too, so that a repeated run finishes the job.
inline constexpr const char* kAwaitsOwners = "kcluster.dev/awaits-owners";

struct UndeleteInput {
  struct Object {
    Json saved;
    std::optional<Json> live = {};
  };
  std::vector<Object> objects;
  std::vector<Json> live_services = {};
  bool replaces = false;                       ///< also objects that exist and differ
  std::set<std::string> removed_volumes = {};  ///< of local-path, after their time or for space
};

struct UndeleteStep {
  enum class Action {
    create,
    replace,
    release,  ///< a retained volume, from its deleted claim
    adopt,    ///< it only lacks its owners
    keep,     ///< it exists and differs
    skip,
  };
  Action action;
  Json object;            ///< as it is sent
  std::string note = {};  ///< for the user
  Json owners = {};       ///< its references as the backup has them
};

/// In the order of the run. It has no step for an object that is there as it was, or that a
/// controller makes again. Throws Error (exit preflight) while one of them is still being deleted.
std::vector<UndeleteStep> plan_undelete(const UndeleteInput& input);

}  // namespace kcluster

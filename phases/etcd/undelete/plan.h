#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/clock.h"
#include "phases/etcd/objects/saved_object.h"

/// What brings objects of a backup back into a running cluster. Pure. The same function judges the
/// result: after a run that has succeeded, it finds nothing to do and no loss.
namespace kcluster {

/// An object carries it until its status, its field owners and its owners are back too, so that a
/// repeated run finishes the job.
inline constexpr const char* kAwaitsOwners = "kcluster.dev/awaits-owners";

struct UndeleteChoices {
  bool replaces = false;  ///< also objects that exist and differ
  bool reruns = false;    ///< also Jobs and the like, which may have run since the backup
  Millis timeout = std::chrono::minutes(5);
};

struct UndeleteInput {
  struct Object {
    SavedObject saved;
    std::optional<Json> live = {};
    bool is_served = true;     ///< the cluster has its type, in the saved version
    bool was_written = false;  ///< by this run
    /// It exists, but it or its namespace or definition is being deleted.
    bool is_going = false;

    bool stays() const { return live && !is_going; }
  };
  std::vector<Object> objects;
  std::vector<Json> services = {};             ///< all of the cluster, if one is selected
  std::map<std::string, Json> volumes = {};    ///< all of the cluster, if a claim is selected
  std::vector<Json> pods = {};                 ///< those that use a claim
  std::set<std::string> removed_volumes = {};  ///< of local-path, after their time or for space
};

/// Sets Object::is_going.
void mark_going(UndeleteInput& input);

struct UndeleteStep {
  enum class Action {
    retain,  ///< a volume, so that it outlives its claim
    create,
    replace,
    recreate,  ///< a claim, which is deleted first
    release,   ///< a retained volume, for its old claim
    adopt,     ///< an interrupted run has written it, and left the rest
    keep,      ///< it exists and differs
    skip,
  };
  Action action;
  const UndeleteInput::Object* of;  ///< for `retain`, the claim
  Json object = {};                 ///< as it is sent
  std::string note = {}, remedy = {};
  bool is_loss = false;         ///< what the user has asked for is not as it was
  bool blocks_users = false;    ///< no workload that uses it may start
  std::vector<Json> pods = {};  ///< for `recreate`: they hold the claim, and are deleted

  bool changes() const { return action != Action::keep && action != Action::skip; }
  std::string title() const { return object_title(object); }
  std::string path() const;
};

/// In the order of the run. It has no step for an object that is there as it was, or that a
/// controller makes again. The steps point into `input`.
std::vector<UndeleteStep> plan_undelete(const UndeleteInput& input, const UndeleteChoices& choices);

/// What holds an object that is being deleted; "" if nothing is known to.
std::string deletion_obstacle(const Json& live);

}  // namespace kcluster

#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "config/machine_setup.h"
#include "plan/network_manifest.h"

namespace kcluster {

/// An entry of `addons` with what it refers to.
struct ListedAddon {
  AddonSpec spec;
  std::vector<NetworkManifest> manifests;
  std::string chart_digest;  ///< of a local chart's files and of all values
  /// Its packaged chart, once helm has been needed. Copies share it, so that a run pulls the chart
  /// once and installs the very chart that it has planned.
  std::shared_ptr<std::string> archive = std::make_shared<std::string>();
};

/// An object that an add-on has applied.
struct AddonObject {
  Json identity;         ///< apiVersion, kind, and name and namespace in metadata
  std::string digest;    ///< of what was applied
  bool kept = false;     ///< it existed before, or its chart asks for it to stay
  bool dropped = false;  ///< the add-on no longer has it; it stays until --prune
};

/// What the cluster remembers of an add-on.
struct AddonRecord {
  std::string digest;  ///< addon_digest(); "": it has not become ready since it was last applied
  std::string version, release_namespace;  ///< of a chart
  bool once = false, pod_network = false;
  std::vector<AddonObject> objects = {};
  bool is_from_0_2 = false;  ///< that release knew none of the following
  unsigned sequence = 0;     ///< add-ons are numbered in the order of their installation
  Duration timeout = AddonSpec().timeout;
  bool adopted = false;  ///< its Helm release existed before
  /// Where it has left a release behind, which stays until --prune.
  std::vector<std::string> former_namespaces = {};
  std::string keep_deleted_volumes = {};  ///< as in AddonSpec; it counts while the key is absent
};
using AddonRecords = std::map<std::string, AddonRecord>;

/// Whether the release in that namespace is the add-on's, or was before it moved.
bool has_release_in(const std::string& space, const AddonRecord& record);

Json record_document(const AddonRecord& record);
/// Throws for what record_document() did not write.
AddonRecord parse_record(const Json& document);

/// Changes whenever its entry or what that refers to changes.
std::string addon_digest(const ListedAddon& addon);
/// The objects of its manifests, in its namespace unless they name one.
std::vector<Json> addon_objects(const ListedAddon& addon);
AddonObject addon_object(const Json& object);
/// Only its apiVersion, kind, name and namespace.
Json object_identity(const Json& object);
/// Without what the API server and the controllers keep up to date in it.
Json without_bookkeeping(Json object);

/// What a run does to one object.
struct ObjectChange {
  enum class Kind { add, change, take_over, replace, remove, keep, run_hook, unknown };
  Kind kind;
  Json object;  ///< what is applied; only its identity if nothing is
  std::string note = {};
  Json before = {}, after = {};        ///< in the cluster; null: absent, or not known
  bool inherits_from_kubectl = false;  ///< what `kubectl apply` has set in it becomes the add-on's
  bool implied = false;                ///< it only follows from another change

  bool deletes() const { return kind == Kind::remove || kind == Kind::replace; }
};

/// "add", "take over", "delete"
std::string_view change_verb(ObjectChange::Kind kind);
/// "add ConfigMap a; delete Secret b", for changes of those kinds. No deletion is left out.
std::string changes_summary(const std::vector<ObjectChange>& changes,
                            const std::vector<ObjectChange::Kind>& kinds);

struct AddonChange {
  enum class Kind { apply, prune };
  Kind kind;
  std::string name, summary = {};
  std::vector<ObjectChange> objects = {};
  std::vector<std::string> notes = {};
  /// The run starts or changes workloads before it. An operator among them may define more kinds.
  bool follows_workloads = false;
  bool runs_helm = false;
  std::string removed = {};  ///< what it prunes of an add-on that stays, in a few words
};

/// An object that the file needs.
struct ListedObject {
  Json identity;
  std::string addon;  ///< that applies it; "": the pod network, or an add-on that is left alone
};

struct AddonChoices {
  bool prune = false, force_conflicts = false;
  std::vector<std::string> allowed_deletions = {};  ///< "KIND/NAMESPACE/NAME" or "KIND/NAME"
};

struct AddonPlan {
  std::vector<AddonChange> changes = {};
  /// What left the file and stays without --prune: "NAME", or "NAME: OBJECT".
  std::vector<std::string> unlisted = {};
  std::vector<std::string> warnings = {}, notices = {};
  std::vector<ListedObject> listed = {};  ///< in the order in which they are applied
  AddonChoices choices = {};
};

}  // namespace kcluster

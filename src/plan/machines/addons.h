#pragma once
#include <map>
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
};
using AddonRecords = std::map<std::string, AddonRecord>;

Json record_document(const AddonRecord& record);
/// Throws for what record_document() did not write.
AddonRecord parse_record(const Json& document);

/// Changes whenever the add-on has to be applied again.
std::string addon_digest(const ListedAddon& addon);
/// The objects of its manifests, in its namespace unless they name one.
std::vector<Json> addon_objects(const ListedAddon& addon);
AddonObject addon_object(const Json& object);
/// Whatever their API versions are.
bool is_same_object(const Json& one, const Json& other);
/// Whether --prune may delete it: never what would take users' data or other objects with it.
bool may_prune(const AddonObject& object);

struct AddonChange {
  enum class Kind { apply, prune };
  Kind kind;
  std::string name, summary;
};

struct AddonPlan {
  std::vector<AddonChange> changes;
  /// What left the file and stays without --prune: "NAME", or "NAME: OBJECT".
  std::vector<std::string> unlisted;
};

AddonPlan plan_addons(const std::vector<ListedAddon>& addons, const AddonRecords& records,
                      bool prune);

}  // namespace kcluster

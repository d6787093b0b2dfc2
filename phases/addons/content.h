#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "config/machines.h"
#include "phases/addons/cluster.h"
#include "phases/addons/release.h"
#include "plan/machines/addons.h"
#include "ports/ports.h"

namespace kcluster {

struct WantedObject {
  Json object;         ///< as it is sent to the server
  std::string origin;  ///< the manifest's name, or the chart's
  AddonObject entry;   ///< for the record
};

/// The objects that an add-on should have in the cluster.
struct AddonContent {
  std::vector<WantedObject> objects = {};
  std::optional<Release> installed = {};

  /// Helm runs only if the release is not what the file says. Otherwise `objects` are the installed
  /// ones, so that a chart with random values stays as it is.
  bool runs_helm = false;
  Release rendered = {};
  std::vector<Json> definitions = {};  ///< as Helm::definitions(), for a new release
  std::optional<Error> render_failure = {};
};

/// `cluster` is null if there is none yet. Throws Error if a chart cannot be found or is broken,
/// and Silence if somebody else's helm is working on the release.
AddonContent read_content(const ListedAddon& addon, const AddonRecord* record,
                          AddonCluster* cluster, const MachinesFile& file, Ports& here);

std::vector<WantedObject> objects_of_release(const Release& release, const AddonSpec& spec,
                                             AddonCluster* cluster);

/// What `helm history` shows for the revision that was made from the add-on as it is now.
std::string release_description(const ListedAddon& addon);

/// Whether a pending revision of its release comes from an interrupted run of kcluster.
bool was_interrupted(const AddonSpec& spec, const AddonRecord* record);

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

#include "machines/transport/remote.h"
#include "phases/addons/planning.h"

namespace kcluster {

/// The step that deletes what an add-on has dropped, or all of one that is no longer `listed`.
/// `earlier` is the add-on's own step of the same run. The summary is "" if nothing is to be done.
AddonChange plan_prune_step(const std::string& name, bool listed, const AddonChange* earlier,
                            Planning& planning);

/// Deletes those objects one by one, and waits until each is gone. Throws Error, which names what
/// stays, if a finalizer holds one for longer than `limit`.
void delete_objects(const std::vector<Json>& objects, Millis limit, AddonCluster& cluster,
                    const Clock& clock);

/// Carries out that step. Returns a sentence for each object that stays because of what it owns.
std::vector<std::string> prune_addon(const AddonChange& shown, bool listed, const AddonPlan& plan,
                                     Remote& leader, const Clock& clock);

}  // namespace kcluster

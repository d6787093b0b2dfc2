#pragma once
#include "phases/addons/content.h"
#include "phases/addons/planning.h"

namespace kcluster {

/// The step that applies one add-on. Its summary is "" if nothing is to be done.
AddonChange plan_addon_step(const ListedAddon& addon, const AddonContent& content,
                            Planning& planning);

/// The same while there is no cluster to compare with.
AddonChange plan_first_addon_step(const ListedAddon& addon, const AddonContent& content,
                                  Upcoming& upcoming);

/// Whether `once` keeps it from being applied again.
bool is_left_alone(const AddonSpec& spec, const AddonRecord* record);

}  // namespace kcluster

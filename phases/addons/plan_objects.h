#pragma once
#include "phases/addons/content.h"
#include "phases/addons/planning.h"

namespace kcluster {

/// Adds to `change` what applying the content does to each of its objects, and to `planning` what
/// the API server or Helm would refuse.
void plan_objects(const AddonSpec& spec, const AddonContent& content, Planning& planning,
                  AddonChange& change);

}  // namespace kcluster

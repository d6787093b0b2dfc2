#pragma once
#include "machines/executor/executor.h"

namespace kcluster {

/// Asks the nodes of an offline cluster whether they still have plan_images_in_use(). Machines that
/// the user has left out are not asked.
void survey_lost_images(Members& members);

/// Does that, and puts plan_image_reload() before the command's plan.
void reload_images_first(Executor& executor, Members& members);

}  // namespace kcluster

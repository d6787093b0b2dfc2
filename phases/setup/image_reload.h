#pragma once
#include "machines/executor/executor.h"

namespace kcluster {

/// Puts plan_image_reload() before the command's plan. Machines that the user has left out stay as
/// they are.
void reload_images_first(Executor& executor, const Members& members);

}  // namespace kcluster

#include "phases/setup/image_reload.h"

#include "machines/executor/members.h"
#include "phases/setup/plan/fleet.h"

namespace kcluster {

void reload_images_first(Executor& executor, const Members& members) {
  auto stage = plan_image_reload(members.file, members.survey);
  std::erase_if(stage.lanes, [&](const FleetLane& lane) {
    return members.left_out.contains(lane.front().machine);
  });
  if (!stage.lanes.empty()) executor.begin_plan_with(std::move(stage));
}

}  // namespace kcluster

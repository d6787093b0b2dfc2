#include "phases/setup/image_reload.h"

#include "machines/executor/members.h"
#include "phases/setup/bundle_delivery.h"
#include "phases/setup/plan/fleet.h"

namespace kcluster {

void survey_lost_images(Members& members) {
  const auto& file = members.file;
  if (!file.is_offline()) return;
  members.fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = members.survey.machine(spec.name);
    if (!machine.is_member() || members.left_out.contains(spec.name)) return;
    const auto images = plan_images_in_use(file, members.survey, machine).images;
    machine.lacks_bundled_images = BundleDelivery(file, machine, remote).has_due_images(images);
  });
}

void reload_images_first(Executor& executor, Members& members) {
  survey_lost_images(members);
  auto stage = plan_image_reload(members.file, members.survey);
  if (!stage.lanes.empty()) executor.begin_plan_with(std::move(stage));
}

}  // namespace kcluster

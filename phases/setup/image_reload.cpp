#include "phases/setup/image_reload.h"

#include <utility>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/client.h"
#include "phases/setup/bundle_check.h"
#include "phases/setup/bundle_delivery.h"
#include "plan/pod_images.h"

namespace kcluster {
namespace {

std::set<std::string> images_of_pods(const Client& api) {
  std::set<std::string> images;
  api.for_each("/api/v1/pods", [&](const Json& pod) {
    if (string_in(pod, "/metadata/ownerReferences/0/kind") == "Node") return;  // a static one
    for (const auto& image : pod_images(pod)) images.insert(image.name);
  });
  return images;
}

}  // namespace

void survey_images(const MachinesFile& file, Fleet& fleet, Survey& survey,
                   const std::function<LoadBundle(const SeenMachine&)>& plan_load,
                   const std::set<std::string>& left_out) {
  if (file.opened_bundle == nullptr) return;
  if (survey.exists && file.is_offline())
    survey.pod_images =
        attempt([&] { return images_of_pods(Client(fleet.at(survey.leader).api())); }).value;
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    if (machine.facts->cri_sockets.empty() || left_out.contains(spec.name)) return;
    const auto seen =
        attempt([&] { return BundleDelivery(file, machine, remote).look_at_images(); });
    if (!seen) return;
    machine.images = *seen;
    if (!machine.is_member()) machine.images.lost.clear();  // its runtime has yet to be set up
    machine.lacks_bundled_images = file.is_offline() && machine.is_member() &&
                                   !due_images(plan_load(machine), machine.images).empty();
  });
}

void survey_lost_images(Members& members) {
  const auto& file = members.file;
  if (!file.is_offline()) return;
  survey_images(
      file, members.fleet, members.survey,
      [&](const SeenMachine& each) { return plan_images_in_use(file, members.survey, each); },
      members.left_out);
}

void reload_images_first(Executor& executor, Members& members) {
  survey_lost_images(members);
  BundleNeeds needs;
  for (const auto& machine : members.survey.machines)
    if (machine.spec.control_plane && !machine.images.lost.empty())
      needs.machines[machine.spec.name] = {};
  if (!needs.machines.empty())
    require_in_bundle(needs, members.file, members.survey, members.fleet);
  auto stage = plan_image_reload(members.file, members.survey);
  if (!stage.lanes.empty()) executor.begin_plan_with(std::move(stage));
}

}  // namespace kcluster

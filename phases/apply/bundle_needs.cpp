#include "phases/apply/bundle_needs.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "kube/client.h"
#include "phases/repair/plan/fleet.h"
#include "phases/setup/bundle_check.h"
#include "phases/setup/bundle_delivery.h"
#include "phases/setup/bundle_source.h"
#include "phases/upgrade/plan/fleet.h"
#include "plan/machines/differences.h"
#include "plan/machines/setup.h"
#include "plan/network_release.h"
#include "plan/pod_images.h"

namespace kcluster {
namespace {

void append_to(std::vector<std::string>& list, const std::vector<std::string>& more) {
  list.insert(list.end(), more.begin(), more.end());
}

void add_packages(const MachineAction& action, const MachinesFile& file, const Survey& survey,
                  BundleNeeds::OfMachine& needs) {
  const auto& machine = survey.machine(action.machine);
  const auto kubelet = [&](const std::string& version) {
    return package_request(with_version(file, version), "kubelet");
  };
  if (const auto* install = action.work.as<InstallPackages>())
    append_to(needs.packages, install->requests(file, machine));
  if (const auto* listed = action.work.as<InstallListedPackages>())
    append_to(needs.packages, listed->packages);
  if (const auto* repair = action.work.as<RepairService>();
      repair != nullptr && !repair->kubelet_version.empty())
    needs.packages.push_back(kubelet(repair->kubelet_version));
  if (const auto* runtime = action.work.as<DownloadRuntime>())
    needs.packages.push_back(runtime->upgrade.request());
  if (const auto* download = action.work.as<DownloadKubelet>()) {
    needs.packages.push_back(kubelet(download->version));
    if (const auto running = running_kubelet(survey, machine); Version::parse(running))
      needs.previous_packages = {kubelet(running)};
  }
}

/// Of the pod network and the add-ons, as far as this run applies them.
std::set<std::string> workload_images(const MachinesFile& file, const Survey& survey) {
  std::set<std::string> images;
  const auto add = [&](const Json& object) {
    for (const auto& image : pod_images(object)) images.insert(image.name);
  };
  if (survey.network_due)
    for (const auto& manifest : survey.network.manifests)
      std::ranges::for_each(manifest.objects, add);
  for (const auto& change : survey.addon_plan.changes)
    for (const auto& each : change.objects) add(each.object);
  images.insert(file.bundle_settings.images.begin(), file.bundle_settings.images.end());
  return images;
}

std::vector<std::string> missing_downloads(const MachinesFile& file, const Survey& survey) {
  const auto& network = survey.network;
  auto missing = unbundled(
      network.release != nullptr ? release_sources(network) : file.pod_network.sources, file);
  if (survey.addons)
    for (const auto& addon : file.setup.addons) append_to(missing, unbundled(addon, file));
  return missing;
}

/// A new node will run them, and an operator may have named them.
void warn_of_daemon_sets(const MachinesFile& file, const Survey& survey, Fleet& fleet) {
  const auto sets = attempt(
      [&] { return Client(fleet.at(survey.leader).api()).list("/apis/apps/v1/daemonsets"); });
  for (const auto& set : sets.value.value_or(std::vector<Json>()))
    for (const auto& image : pod_images(set))
      if (std::ranges::count(file.bundled_images, image.name, &BundledImage::name) == 0 &&
          !file.bundle_settings.excludes(image.name))
        fleet.warn(survey.leader, "a DaemonSet runs " + image.name +
                                      ", which a new machine does not get from the bundle; list "
                                      "it in bundle.images, or in bundle.excludeImages");
}

}  // namespace

/// A runtime that does not respond is repaired first, and its images are seen by the next plan.
void survey_bundled_images(const MachinesFile& file, Fleet& fleet, Survey& survey) {
  if (!file.is_offline()) return;
  const FleetUpgrade upgrade(file, survey);
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    if (!machine.is_member()) return;
    const auto images = plan_bundled_images(machine, file, upgrade).images;
    machine.lacks_bundled_images = BundleDelivery(file, machine, remote).has_due_images(images);
    if (survey.nodes.contains(spec.name) && ignores_pinned_images(survey.nodes.at(spec.name)) &&
        !oldest_containerd(file))
      fleet.warn(
          spec.name,
          "its containerd is too old to pin images, so on a full disk the kubelet may delete "
          "some that only the next apply brings back; set `containerdVersion: \"2\"`, and "
          "create the bundle again");
  });
}

void check_bundle_covers(const FleetPlan& plan, const MachinesFile& file, const Survey& survey,
                         Fleet& fleet) {
  if (!file.is_offline()) return;
  const FleetUpgrade upgrade(file, survey);
  const auto workloads = workload_images(file, survey);
  BundleNeeds needs{.missing_downloads = missing_downloads(file, survey)};
  bool has_new_machine = false;
  for (const auto& machine : survey.machines) {
    if (!machine.facts) continue;
    auto& images = needs.machines[machine.spec.name].images = upgrade.images_of(machine);
    images.insert(images.end(), workloads.begin(), workloads.end());
    append_to(needs.named_images, upgrade.etcd_patch_images(machine));
    has_new_machine |= !machine.is_member();
  }
  for (const auto& action : plan.actions())
    if (needs.machines.contains(action.machine))
      add_packages(action, file, survey, needs.machines.at(action.machine));
  require_in_bundle(needs, file, survey, fleet);
  if (survey.exists && has_new_machine) warn_of_daemon_sets(file, survey, fleet);
}

}  // namespace kcluster

#include "phases/apply/bundle_needs.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/client.h"
#include "kubernetes/image_name.h"
#include "kubernetes/readiness.h"
#include "kubernetes/systems.h"
#include "phases/repair/plan/fleet.h"
#include "phases/setup/bundle_check.h"
#include "phases/setup/bundle_delivery.h"
#include "phases/setup/bundle_source.h"
#include "phases/setup/image_reload.h"
#include "phases/upgrade/plan/fleet.h"
#include "plan/images.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/machines/needed_images.h"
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
std::set<std::string> workload_images(const MachinesFile& file, const Survey& survey,
                                      const Fleet& fleet) {
  std::set<std::string> images;
  const auto add = [&](const Json& object) {
    for (const auto& image : pod_images(object)) {
      images.insert(image.name);
      if (image.is_always_pulled && !file.bundle_settings.excludes(image.name))
        fleet.warn(survey.leader, always_pulled_warning(object, image));
    }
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

/// A new node may run any of them, and an operator may have named them.
void warn_of_unbundled_pods(const SeenMachine& machine, const MachinesFile& file,
                            const Survey& survey, const Fleet& fleet) {
  auto images = survey.pod_images.value_or(std::set<std::string>());
  std::erase_if(images, [&](const std::string& image) {
    return is_supplied(image, architecture_of(machine.facts->system), file) ||
           std::ranges::count(machine.facts->images, image) > 0;
  });
  if (!images.empty())
    fleet.warn(machine.spec.name, "pods run " +
                                      few_names(std::vector(images.begin(), images.end())) +
                                      ", which a new machine does not get from the bundle; " +
                                      how_to_supply(images, file));
}

/// Its pods that run would lose their Services, whatever its taints.
void refuse_running_absent_nodes(const MachinesFile& file, const Survey& survey, Fleet& fleet) {
  std::vector<Finding> faults;
  for (const auto& machine : survey.machines)
    for (const auto& image : worker_images(file.config))
      if (const auto node = survey.nodes.find(machine.spec.name);
          misses_images(machine, file, survey) && readiness(node->second).ready &&
          image_repository(image).ends_with("/kube-proxy") && !survey.kube_proxy_tag.empty() &&
          survey.kube_proxy_tag != image_tag(image) &&
          is_known_to_lack(node->second, stored_image_name(image)))
        faults.push_back(machine_fault(
            machine.spec.name, "it is Ready but takes no part, and could not start " + image,
            "include it in the run; if you have just switched it off, wait until it is NotReady"));
  fleet.refuse_if_unfit(faults);
}

}  // namespace

void prefer_bundled_release(const MachinesFile& file, unsigned minor, PodNetwork& network) {
  if (network.release == nullptr || !network.choice.release.empty() || !file.is_offline()) return;
  auto candidate = network;
  for (const auto& release : releases_of(network.choice.named)) {
    candidate.release = &release;
    if (release.oldest <= minor && unbundled(release_sources(candidate), file).empty())
      network.release = &release;
  }
}

void survey_bundled_images(const MachinesFile& file, Fleet& fleet, Survey& survey) {
  if (file.bundle.empty()) return;
  const FleetUpgrade upgrade(file, survey);
  survey_images(file, fleet, survey, [&](const SeenMachine& each) {
    return plan_bundled_images(each, file, survey, upgrade);
  });
  if (!file.is_offline()) return;
  refuse_running_absent_nodes(file, survey, fleet);
  for (const auto& machine : survey.machines) {
    if (!machine.is_member()) continue;
    const auto& name = machine.spec.name;
    if (const auto& image = machine.images.sandbox;
        !image.empty() && !machine.images.lost.contains(image) &&
        !is_supplied(image, architecture_of(machine.facts->system), file))
      fleet.warn(name, "its runtime starts every pod with " + image +
                           ", which nothing could bring back; " + how_to_supply({image}, file));
    if (survey.nodes.contains(name) && ignores_pinned_images(survey.nodes.at(name)) &&
        runtime_upgrades(file, machine, survey.nodes.at(name), {}).empty())
      fleet.warn(
          name,
          "its containerd is too old to pin images, so on a full disk the kubelet may delete "
          "some that only the next apply brings back; set `containerdVersion: \"2\"`");
  }
}

void check_bundle_covers(const FleetPlan& plan, const MachinesFile& file, const Survey& survey,
                         Fleet& fleet) {
  if (!file.is_offline()) return;
  const FleetUpgrade upgrade(file, survey);
  const auto workloads = workload_images(file, survey, fleet);
  BundleNeeds needs{.missing_downloads = missing_downloads(file, survey)};
  for (const auto& machine : survey.machines) {
    if (!machine.facts) continue;
    auto& images = needs.machines[machine.spec.name].images = upgrade.images_of(machine);
    images.insert(images.end(), workloads.begin(), workloads.end());
  }
  for (const auto& action : plan.actions())
    if (needs.machines.contains(action.machine))
      add_packages(action, file, survey, needs.machines.at(action.machine));
  require_in_bundle(needs, file, survey, fleet);
  for (const auto& machine : survey.machines)
    if (machine.facts && !machine.is_member()) warn_of_unbundled_pods(machine, file, survey, fleet);
}

}  // namespace kcluster

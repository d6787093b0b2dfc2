#include "phases/setup/plan/fleet.h"

#include <algorithm>
#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/image_name.h"
#include "kubernetes/systems.h"
#include "kubernetes/versions.h"
#include "plan/images.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/machines/file_sets.h"
#include "plan/machines/needed_images.h"
#include "plan/machines/runtime.h"
#include "plan/machines/setup.h"

namespace kcluster {
namespace {

std::string set_up_summary(const std::vector<std::string>& packages,
                           const std::vector<std::string>& missing) {
  std::vector<std::string> parts;
  if (packages != missing) parts.push_back("set up " + packages.front());
  if (!missing.empty()) parts.push_back("install " + join(missing, ", "));
  return join(parts, "; ");
}

std::string program_summary(const MachineFacts& facts) {
  auto summary = "install kcluster as " + facts.program;
  if (!facts.newer_kcluster.empty())
    summary += ", although the machine has " + facts.newer_kcluster;
  if (!facts.packaged_program.empty())
    summary += "; " + facts.packaged_program + " belongs to its package, and stays";
  return summary;
}

void add_file_set(const SeenMachine& machine, const std::string& set, FleetLane& lane) {
  const auto due = machine.due_file_sets.find(set);
  if (due == machine.due_file_sets.end()) return;
  const auto& preview = due->second;
  auto summary = set == kFilesSet ? files_summary(preview) : "configure the " + set;
  if (!preview.settings.empty()) summary += ": " + join(preview.settings, ", ");
  lane.push_back({machine.spec.name, summary, WriteFiles{set}, join(preview.restarts, ", ")});
}

}  // namespace

std::vector<std::string> InstallPackages::requests(const MachinesFile& file,
                                                   const SeenMachine& machine) const {
  const auto missing = missing_packages(file, machine);
  const auto wanted = with_version(file, version);
  std::vector<std::string> requests;
  for (const auto& package : packages) {
    if (package == "kubelet" || std::ranges::count(missing, package) > 0)
      requests.push_back(package_request(wanted, package));
    if (const auto oldest = oldest_containerd(wanted); oldest && package == "containerd")
      requests.push_back(RuntimeUpgrade{package, *oldest, ""}.request());
  }
  return requests;
}

std::vector<std::string> images_in_version(const MachinesFile& file, const MachineSpec& machine,
                                           const std::string& version) {
  Config config{.cluster = file.config.cluster};
  config.cluster.kubernetes_version = version;
  return machine.control_plane ? images(config) : worker_images(config);
}

LoadBundle plan_bundle_load(const std::vector<std::string>& wanted, const MachinesFile& file,
                            const Survey& survey, const SeenMachine& machine) {
  auto needed = needed_images(machine, survey);
  for (const auto& name : wanted) needed.insert(stored_image_name(name));
  LoadBundle load;
  for (const auto& image : file.bundled_images)
    if (image.architecture == architecture_of(machine.facts->system) &&
        (image.is_for_all || is_pause_image(image.name) || needed.contains(image.name)))
      load.images.push_back(image.name);
  return load;
}

std::vector<std::string> due_images(const LoadBundle& load, const MachineImages& seen) {
  std::set<std::string> due;
  for (const auto& name : load.images)
    if (seen.unpinned.contains(name) ||
        (seen.lacking.contains(name) &&
         (!seen.differing.contains(name) || load.replaced.contains(name))))
      due.insert(name);
  for (const auto& name : seen.own)
    if (!load.images.empty() && seen.unpinned.contains(name)) due.insert(name);
  return {due.begin(), due.end()};
}

std::string load_summary(const LoadBundle& load) {
  if (load.replaced.empty()) return "load the bundle's images";
  return "load the bundle's images; replace the content of " +
         few_names(std::vector(load.replaced.begin(), load.replaced.end()));
}

LoadBundle plan_images_in_use(const MachinesFile& file, const Survey& survey,
                              const SeenMachine& machine) {
  std::set<std::string> versions;
  // During an upgrade, kube-proxy and CoreDNS may still be those of the kubelets' version.
  for (const auto& each : survey.machines)
    if (each.spec.control_plane && each.facts)
      versions.insert({each.facts->control_plane, each.facts->kubelet,
                       string_in(each.upgrade, "/upgrade/from"),
                       string_in(each.upgrade, "/upgrade/to")});
  std::vector<std::string> wanted;
  for (const auto& text : versions)
    if (const auto version = Version::parse(text); version && find_minor(*version))
      std::ranges::copy(images_in_version(file, machine.spec, text), std::back_inserter(wanted));
  return plan_bundle_load(wanted, file, survey, machine);
}

FleetStage plan_image_reload(const MachinesFile& file, const Survey& survey) {
  FleetStage stage{.essential = true};
  for (const auto& machine : survey.machines)
    if (machine.lacks_bundled_images)
      stage.lanes.push_back(
          {{machine.spec.name, load_summary({}), plan_images_in_use(file, survey, machine)}});
  return stage;
}

FleetStage plan_taints_of_absent_nodes(const MachinesFile& file, const Survey& survey) {
  FleetLane lane;
  for (const auto& machine : survey.machines)
    if (const auto& name = machine.spec.name;
        misses_images(machine, file, survey) && !has_missing_images_taint(survey.nodes.at(name)))
      lane.push_back({survey.leader, "keep new pods off " + name + " until it has the images too",
                      SetMissingImagesTaint{name, true}});
  return {.lanes = {lane}, .essential = true};
}

FleetLane plan_setup(const MachinesFile& file, const SeenMachine& machine) {
  const auto& name = machine.spec.name;
  FleetLane lane;
  if (!machine.facts->same_program)
    lane.push_back({name, program_summary(*machine.facts), SendProgram()});
  add_file_set(machine, kProxySet, lane);
  if (const auto packages = packages_to_set_up(file, machine); !packages.empty())
    lane.push_back({name, set_up_summary(packages, missing_packages(file, machine)),
                    InstallPackages{packages}});
  if (!machine.due_packages.empty())
    lane.push_back({name, "install " + join(machine.due_packages, ", "),
                    InstallListedPackages{machine.due_packages}});
  add_file_set(machine, kKernelSet, lane);
  add_file_set(machine, kRegistriesSet, lane);
  if (!machine.is_member()) add_file_set(machine, kFilesSet, lane);
  return lane;
}

}  // namespace kcluster

#include "phases/upgrade/package_check.h"

#include "manifest/template.h"
#include "phases/setup/bundle_check.h"
#include "phases/setup/plan/fleet.h"
#include "phases/upgrade/plan/fleet_path.h"
#include "phases/upgrade/plan/fleet_rollback.h"
#include "plan/machines/setup.h"

namespace kcluster {
namespace {

constexpr int kNotPackaged = 4;  // an exit code of upgrade-runtime.sh

/// The script comes as its input, since a dry run installs nothing.
Ending check(std::vector<std::string> command, Remote& remote) {
  const auto script = find_template(Path(command.at(1)).filename().string()).text;
  command[1] = "./input";
  command.emplace_back("--check");
  return remote.run_program(
      command, std::string(find_template("setup-common.sh").text) + std::string(script));
}

void check_kubelet_package(const MachinesFile& file, const std::string& version, Remote& remote) {
  require_success(check(setup_command(with_version(file, version), "kubelet", ""), remote));
}

void check_runtime_package(const RuntimeUpgrade& runtime, const Fleet& fleet, Remote& remote,
                           SeenMachine& machine) {
  if (machine.keeps_runtime) return;
  const auto ending = check(runtime.command(""), remote);
  machine.keeps_runtime = ending.exit == kNotPackaged && runtime.runtime == "cri-o";
  if (!machine.keeps_runtime) return require_success(ending);
  fleet.warn(machine.spec.name, "its CRI-O is not from a package, so change its version yourself");
}

/// CRI-O goes back to a copy that the node has kept.
BundleNeeds needs_of_rollback(const std::vector<MachineAction>& actions, const MachinesFile& file,
                              const Survey& survey) {
  BundleNeeds needs;
  for (const auto& action : actions) {
    const auto& machine = survey.machine(action.machine);
    auto& own = needs.machines[action.machine];
    const auto add_images_of = [&](const std::string& version) {
      auto worker = machine.spec;
      worker.control_plane = false;  // its static pods get the images of their saved manifests
      own.images = images_in_version(file, worker, version);
      own.images.insert(own.images.end(), machine.images.saved.begin(), machine.images.saved.end());
    };
    if (const auto* previous = action.work.as<RollBackControlPlane>())
      add_images_of(previous->version);
    const auto* previous = action.work.as<DowngradeKubelet>();
    if (previous == nullptr) continue;
    add_images_of(previous->version);
    own.packages.push_back(package_request(with_version(file, previous->version), "kubelet"));
  }
  return needs;
}

}  // namespace

void check_packages(const MachinesFile& file, Fleet& fleet, Survey& survey) {
  if (!file.install_packages) return;
  const FleetUpgrade upgrade(file, survey);
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    if (!machine.is_member()) return;
    for (const auto& version : upgrade.kubelets_to_install(machine))
      check_kubelet_package(file, version, remote);
    for (const auto& runtime : upgrade.runtime_upgrades(machine))
      check_runtime_package(runtime, fleet, remote, machine);
  });
  fleet.refuse_if_unfit();
}

void check_previous_packages(const MachinesFile& file, const FleetPlan& rollback, Fleet& fleet,
                             Survey& survey) {
  const auto actions = rollback.actions();
  if (file.is_offline())
    require_in_bundle(needs_of_rollback(actions, file, survey), file, survey, fleet);
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    for (const auto& action : actions) {
      const auto* previous = action.work.as<DowngradeKubelet>();
      if (previous == nullptr || action.machine != spec.name) continue;
      if (machine.facts->kubelet != previous->version)
        check_kubelet_package(file, previous->version, remote);
      if (previous->runtime) check_runtime_package(*previous->runtime, fleet, remote, machine);
    }
  });
  fleet.refuse_if_unfit();
}

}  // namespace kcluster

#include "phases/upgrade/package_check.h"

#include "manifest/template.h"
#include "phases/upgrade/plan/fleet_path.h"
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

}  // namespace

void check_packages(const MachinesFile& file, Fleet& fleet, Survey& survey) {
  if (!file.install_packages) return;
  const FleetUpgrade upgrade(file, survey);
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    auto& machine = survey.machine(spec.name);
    if (!machine.is_member()) return;
    if (upgrade.spans_several_minors())
      for (const auto& version : upgrade.kubelets_to_install(machine))
        require_success(check(setup_command(with_version(file, version), "kubelet", ""), remote));
    for (const auto& runtime : upgrade.runtime_upgrades(machine)) {
      const auto ending = check(runtime.command(""), remote);
      machine.keeps_runtime = ending.exit == kNotPackaged && runtime.runtime == "cri-o";
      if (machine.keeps_runtime)
        return fleet.warn(spec.name, "its CRI-O is not from a package, so upgrade it yourself");
      require_success(ending);
    }
  });
  fleet.refuse_if_unfit();
}

}  // namespace kcluster

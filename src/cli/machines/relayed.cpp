#include <algorithm>
#include <cstdio>

#include "base/json_in.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "config/upgrade.h"
#include "diagnosis/mask.h"
#include "machines/executor/members.h"

// Commands with -f that only read, and that one control plane answers for the whole cluster.
namespace kcluster {
namespace {

struct Relayed {
  std::string machine;
  Ending ending;
};

Error error_of(const Ending& ending) {
  return Error(mask_text(ending.error.empty() ? ending.err : ending.error),
               mask_text(ending.remedy), static_cast<Exit>(ending.exit));
}

/// Prints the first result that a control plane gives. Those before it count as failed.
Relayed relay(Remote::Words words, const Survey& survey, const Globals& globals, Driver& driver) {
  const bool is_text = globals.output == "text";
  words.emplace_back(is_text ? "--output=text" : "--output=json");
  for (const auto& machine : survey.machines) {
    Ending ending;
    const auto ask = [&] {
      if (machine.facts->control_plane.empty())
        throw Error("it is not a control plane of any cluster", driver.file.command("apply"));
      ending = driver.fleet.at(machine.spec).relay(words);
      if (ending.out.empty() && ending.exit != static_cast<int>(Exit::usage))
        require_success(ending);
    };
    if (!machine.spec.control_plane || !driver.fleet.attempt_on(machine.spec.name, ask)) continue;
    if (ending.out.empty() && ending.exit != 0) throw error_of(ending);
    is_text ? print_text(ending.out)
            : print_object(require_json(ending.out, "its result"), globals);
    std::fflush(stdout);
    if (ending.exit == 0) print_text(ending.err, stderr);
    return {machine.spec.name, ending};
  }
  driver.fleet.require_no_failure();
  throw Error("the file has no control plane");
}

Remote::Words plan_words(const UpgradeFlags& flags, const MachinesFile& file) {
  Remote::Words words{"upgrade", "plan", "--for-apply"};
  if (flags.version) words.push_back(*flags.version);
  if (flags.tries_on_copy) words.emplace_back("--try");
  for (const auto& [flag, value] :
       {std::pair{"--allow-experimental-upgrades=", flags.allow_experimental_upgrades},
        {"--allow-release-candidate-upgrades=", flags.allow_release_candidate_upgrades},
        {"--print-config=", flags.print_config},
        {"--etcd-upgrade=", flags.etcd_upgrade}})
    if (value) words.push_back(std::string(flag) + (*value ? "true" : "false"));
  for (const auto* checks :
       {&flags.ignore_preflight_errors, &file.config.init.node.ignore_preflight_errors})
    for (const auto& check : *checks) words.push_back("--ignore-preflight-errors=" + check);
  return words;
}

/// Returns whether a node has something in the way. That is its failure in the fleet.
bool check_other_nodes(const std::string& asked, const UpgradeFlags& flags, const Survey& survey,
                       Driver& driver) {
  auto& fleet = driver.fleet;
  auto version = Version::parse(flags.version.value_or(""));
  if (!version) version = Version::parse(survey.machine(asked).facts->control_plane);
  if (!version || !find_minor(*version)) return false;
  const auto check =
      node_command::kubelet_preflight(driver.file, version->text(), flags.ignore_preflight_errors);
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    if (spec.name == asked || !survey.machine(spec.name).is_member()) return;
    remote.run(check, [&](const Event& each) { fleet.warn(spec.name, each.text, each.subject); });
  });
  return std::ranges::any_of(fleet.failures(),
                             [&](const Finding& each) { return !fleet.is_unreachable(each.name); });
}

}  // namespace

void etcd_status_from_file(const Globals& globals, const MachinesOptions& options) {
  Driver driver(globals, options);
  std::erase_if(driver.file.machines, std::not_fn(&MachineSpec::control_plane));
  const auto answer =
      relay({"etcd", "status"}, gather_facts(driver.file, driver.fleet), globals, driver);
  driver.require_no_failure();
  require_success(answer.ending);
}

void upgrade_plan_from_file(const Globals& globals, const MachinesOptions& options,
                            const UpgradeFlags& flags) {
  merge_upgrade_flags({}, flags, UpgradeCommand::plan);  // refuses bad flags before any login
  Driver driver(globals, options);
  const auto survey = gather_facts(driver.file, driver.fleet);
  const auto is_behind_file = [&](const SeenMachine& each) {
    const auto runs = each.spec.control_plane && each.facts
                          ? Version::parse(each.facts->control_plane)
                          : std::nullopt;
    return runs && runs < Version::parse(driver.file.version());
  };
  auto wanted = flags;
  if (!wanted.version && std::ranges::any_of(survey.machines, is_behind_file))
    wanted.version = driver.file.version();
  const auto [asked, ending] = relay(plan_words(wanted, driver.file), survey, globals, driver);
  const bool is_obstructed = check_other_nodes(asked, wanted, survey, driver);
  if (ending.exit == 0 && !is_obstructed) return driver.require_no_failure();
  auto error = ending.exit != 0
                   ? error_of(ending)
                   : Error("the cluster is not ready for the upgrade", "", Exit::preflight);
  error.findings = driver.fleet.failures();
  throw error;
}

}  // namespace kcluster

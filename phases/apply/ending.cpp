#include "phases/apply/ending.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/await.h"
#include "kube/objects.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/names.h"
#include "node/cluster_objects.h"
#include "phases/apply/plan/planner.h"
#include "plan/machines/differences.h"
#include "plan/machines/old_nodes.h"
#include "status/absent_machines.h"

namespace kcluster {
namespace {

/// A node's own services may report a moment after the step that has started them.
constexpr int kLooks = 3;
constexpr Seconds kBetweenLooks{3};

Finding left_action(const MachineAction& action, const std::vector<PerformedAction>& performed) {
  const bool has_run = std::ranges::any_of(performed, [&](const PerformedAction& each) {
    return each.machine == action.machine && each.summary == action.summary;
  });
  return machine_fault(action.machine,
                       action.summary + (has_run ? ": this was done, but is due again"
                                                 : ": this became due during the run"),
                       "");
}

/// As far as its Node can tell.
std::vector<std::string> needs_of(const SeenMachine& machine, const MachinesFile& file,
                                  const Survey& survey) {
  const auto& name = machine.spec.name;
  if (!survey.nodes.contains(name)) return {"join the cluster"};
  const auto& node = survey.nodes.at(name);
  std::vector<std::string> needs;
  if (file.has_api_balancer() &&
      !value_in(node, "/metadata/annotations").contains(api_balancer::annotation))
    needs.emplace_back("use the API balancer");
  if (survey.reconfigured.contains(name)) needs.emplace_back("apply the changed settings");
  if (running_kubelet(survey, machine) != file.version())
    needs.push_back("upgrade the kubelet to " + file.version());
  if (marked_node(node, machine.spec, applied_marks(survey.records, name, node)) != node)
    needs.emplace_back("get its labels and taints");
  return needs;
}

}  // namespace

std::optional<Error> confirm_empty_plan(const MachinesFile& file, const ApplyChoices& choices,
                                        const std::function<Survey()>& survey_again,
                                        const Clock& clock, Survey& survey) {
  const auto performed = survey.performed;
  std::optional<Error> error;
  for (int look = 0; look < kLooks; ++look) {
    if (look > 0) pause(clock, kBetweenLooks);
    try {
      survey = survey_again();
    } catch (const Interrupted&) {
      throw;
    } catch (const Error& failure) {
      error.emplace("the plan was carried out, but the result could not be checked",
                    "run the same command again");
      error->findings = failure.findings;
      if (failure.findings.empty())
        error->findings.push_back(machine_fault(survey.leader, failure.what(), failure.remedy));
      return error;
    }
    const auto left = plan_apply(file, survey, choices).actions();
    if (left.empty()) return std::nullopt;
    error.emplace("the plan was carried out, but the cluster still differs from the file",
                  "run the same command again; if a step stays due, find out what undoes it");
    for (const auto& action : left) error->findings.push_back(left_action(action, performed));
  }
  return error;
}

void record_absent_machines(const MachinesFile& file, const Survey& survey, Fleet& fleet) {
  std::map<std::string, std::string> entries;
  for (const auto& machine : survey.machines)
    if (const auto needs =
            machine.facts ? std::vector<std::string>() : needs_of(machine, file, survey);
        !needs.empty())
      entries[machine.spec.name] = join(needs, ", ");
  for (const auto& [name, needs] : entries)
    fleet.warn(name, absence_words(needs, file.command("apply")));
  const auto saved = attempt([&] {
    Client api(fleet.at(survey.leader).api());
    if (!entries.empty())
      api.create_or_update(config_map(names::kube_system, kAbsentMachines, entries));
    else if (api.get(system_config_map(kAbsentMachines)))
      api.remove(system_config_map(kAbsentMachines));
  });
  if (!saved)
    fleet.warn(survey.leader,
               "`status` may be wrong about which machines are behind: " + saved.why);
}

}  // namespace kcluster

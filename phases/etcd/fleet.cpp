#include "phases/etcd/fleet.h"

#include "machines/executor/action_run.h"

namespace kcluster {
namespace {

struct DefragmentMembers {
  std::string output_format;
  Ending* ending = nullptr;

  void run(ActionRun& run) const {
    *ending = run.remote().relay({"etcd", "defrag", "--output=" + output_format});
    require_success(*ending);
  }
};

}  // namespace

Ending defragment_through_leader(const std::string& output_format, Executor& executor,
                                 Members& members) {
  Ending ending;
  const auto plan = [&](const Survey& survey) {
    return FleetPlan{{step_alone(
        {survey.leader, "defragment etcd's members", DefragmentMembers{output_format, &ending}})}};
  };
  executor.run({.plan = plan, .has_own_ending = true, .hides_plan = true}, members);
  return ending;
}

}  // namespace kcluster

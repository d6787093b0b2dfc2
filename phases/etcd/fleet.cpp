#include "phases/etcd/fleet.h"

#include "base/json_in.h"
#include "machines/executor/action_run.h"

namespace kcluster {
namespace {

Json etcd_members_of(ActionRun& run) {
  return list_in(run.remote().query(node_command::etcd_status()), "/etcd/members");
}

struct DefragmentMembers {
  std::string output_format;
  Ending* ending = nullptr;

  void run(ActionRun& run) const {
    run.before = etcd_members_of(run);
    *ending = run.remote().relay({"etcd", "defrag", "--output=" + output_format});
    require_success(*ending);
  }

  /// New writes may fill up a small gain at once.
  NotYet missing(ActionRun& run) const {
    for (const auto& now : etcd_members_of(run))
      for (const auto& before : run.before)
        if (const auto size = before.value("dbSize", 0LL);
            before.at("id") == now.at("id") && size > 2 * before.value("dbSizeInUse", 0LL) &&
            now.value("dbSize", 0LL) >= size)
          return "the database of " + string_in(now, "/name") + " has not shrunk";
    return std::nullopt;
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
  executor.run({.plan = plan,
                .closing = NoClosingPlan("any write fragments the databases again"),
                .has_own_ending = true,
                .hides_plan = true},
               members);
  return ending;
}

}  // namespace kcluster

#include "phases/restore/leftovers.h"

#include "base/attempt.h"
#include "kube/suspended_webhooks.h"
#include "phases/restore/plan/fleet.h"
#include "status/leftovers.h"

namespace kcluster {

/// The command may be one that mends the API. In a rehearsal, webhooks stay suspended.
void plan_leftover_webhooks(Executor& executor, Members& members) {
  const auto suspended = attempt([&] {
    const Client api(members.control_plane().api());
    return api.get(kRehearsalBinding) ? std::vector<std::string>() : suspended_webhooks(api);
  });
  if (suspended && !suspended->empty())
    executor.close_plans_with({.lanes = {{resumption_of(*suspended, members.survey)}},
                               .after_all = true,
                               .closing = true});
}

}  // namespace kcluster

#include "kube/suspended_webhooks.h"
#include "machines/executor/action_run.h"
#include "phases/restore/plan/fleet.h"
#include "phases/restore/webhooks.h"
#include "plan/machines/few_names.h"
#include "status/leftovers.h"

namespace kcluster {

void ReleaseWorkloads::run(ActionRun& run) const {
  auto api = run.members.api();
  for (const auto* path : {kRehearsalPolicy, kRehearsalBinding}) api.remove(path);
}

NotYet ReleaseWorkloads::missing(ActionRun& run) const {
  return unless(!run.members.api().get(kRehearsalBinding), "the admission policy still holds them");
}

void ResumeWebhooks::run(ActionRun& run) const {
  auto api = run.members.api();
  resume_webhooks(api, run.members.here.clock, [&](const Event& event) { run.warn(event.text); });
}

NotYet ResumeWebhooks::missing(ActionRun& run) const {
  const auto names = suspended_webhooks(run.members.api());
  return unless(names.empty(), "the webhooks of " + few_names(names) + " are still suspended");
}

}  // namespace kcluster

#include "machines/executor/action_run.h"
#include "phases/restore/plan/fleet.h"
#include "phases/restore/webhooks.h"
#include "status/leftovers.h"

namespace kcluster {

void ReleaseWorkloads::run(ActionRun& run) const {
  auto api = run.members.api();
  for (const auto* path : {kRehearsalPolicy, kRehearsalBinding}) api.remove(path);
}

void ResumeWebhooks::run(ActionRun& run) const {
  auto api = run.members.api();
  resume_webhooks(api, run.members.here.clock, [&](const Event& event) { run.warn(event.text); });
}

}  // namespace kcluster

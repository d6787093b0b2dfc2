#include "machines/executor/action_run.h"
#include "phases/monitor/plan/fleet.h"

namespace kcluster {

NotYet SetMonitor::missing(ActionRun& run) const {
  return unless(run.remote().facts().monitor == digest, "its monitor is not as the file says");
}

}  // namespace kcluster

#include "machines/executor/heartbeat.h"

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "machines/executor/action_run.h"

namespace kcluster {

/// By the machine's own clock, as the times in its kubelet's Lease are.
void note_kubelet_start(ActionRun& run) { run.before["started"] = rfc3339(run.remote().now()); }

NotYet silent_kubelet(ActionRun& run) {
  const auto lease = Client(run.members.control_plane().api())
                         .get("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/" +
                              run.action.machine)
                         .value_or(Json());
  const auto renewed = parse_time(string_in(lease, "/spec/renewTime"));
  return unless(renewed && renewed >= parse_time(string_in(run.before, "/started")),
                "its kubelet has not reported since its start; see `journalctl -u kubelet` there");
}

}  // namespace kcluster

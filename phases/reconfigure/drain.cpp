#include "phases/reconfigure/drain.h"

#include <algorithm>

#include "base/attempt.h"
#include "config/duration.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "node/api.h"
#include "node/drain.h"
#include "node/reach.h"
#include "workloads/kubelet_settings.h"

namespace kcluster {
namespace {

Client drain_client(const ChangeDrain& drain, const Ports& ports) {
  if (drain.kubeconfig.empty()) return own_client(ports);
  return Client(ports.http(endpoint(read_kubeconfig(drain.kubeconfig, ports.files))),
                {&ports.clock, std::chrono::minutes(1)});
}

/// `upgrade node --drain` leaves the node drained until the new kubelet is installed.
bool is_drained_for_upgrade(const Files& files) {
  return files.look(Path(paths::upgrade) / "drain.json").has_value();
}

}  // namespace

std::vector<std::string> checkpoints_outdated_by(const NodeChange& change, const Files& files) {
  const auto edit = std::ranges::find(change.files, kubelet_config_file(files), &FileEdit::path);
  if (edit == change.files.end()) return {};
  return outdated_checkpoints(kubelet_settings_in(edit->before.content->reveal()),
                              kubelet_settings_in(edit->after.content->reveal()));
}

ChangeDrain requested_drain(const std::string& node, const ChangeOptions& options) {
  const auto limit = parse_duration(options.drain_timeout);
  if (!limit || *limit <= Duration::zero())
    throw Error("invalid duration \"" + options.drain_timeout + "\" in --drain-timeout",
                "use one such as 5m", Exit::usage);
  const auto unmanaged =
      options.force ? DrainPlan::Unmanaged::evicted : DrainPlan::Unmanaged::refused;
  return {{node, *limit, unmanaged, workload_timeout(options.workload_timeout)},
          absolute(options.kubeconfig)};
}

void plan_drain(NodeChange& change, const ChangeOptions& options, const Ports& ports) {
  const auto drain = requested_drain(change.node, options);
  change.drain.reset();
  if (checkpoints_outdated_by(change, ports.files).empty()) return;
  if (is_drained_for_upgrade(ports.files)) return;
  change.drain = drain;
  auto api = drain_client(drain, ports);
  check_drain_impact(drain.plan, {.node = change.node, .limit_flag = "--drain-timeout"}, api,
                     ports.tell);
}

void drain_for_change(const NodeChange& change, Ports& ports) {
  const auto connect = [&] { return drain_client(*change.drain, ports); };
  ReplicaGuard guard;
  with_drained_node(change.drain->plan, connect, ports.clock, ports.tell, guard);
}

void uncordon_after_change(const NodeChange& change, Ports& ports) {
  auto api = drain_client(*change.drain, ports);
  uncordon_after_maintenance(change.node, api);
}

void await_workloads_after_change(const NodeChange& change, Ports& ports) {
  auto api = drain_client(*change.drain, ports);
  await_moved_workloads(change.drain->plan, NodeState::open, api, ports.clock, ports.tell);
}

void abandon_drain(const NodeChange& change, Ports& ports) {
  const auto opened = attempt([&] {
    auto api = drain_client(*change.drain, ports);
    uncordon_after_maintenance(change.node, api);
    forget_moved_workloads(change.node, api);
  });
  if (!opened)
    tell(ports.tell, {Event::Kind::warning, change.node,
                      "it may still be cordoned (" + opened.why +
                          "); to uncordon it: kubectl uncordon " + change.node});
}

}  // namespace kcluster

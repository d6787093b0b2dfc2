#include "phases/upgrade/drain.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kube/refusal.h"
#include "kube/webhooks.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "kubernetes/readiness.h"
#include "kubernetes/versions.h"
#include "manifest/static_pod.h"
#include "node/api_shutdown.h"
#include "node/drain.h"
#include "node/endpoint/virtual_ip.h"
#include "node/etcd/spare.h"
#include "node/rest.h"
#include "observe/etcd.h"
#include "phases/upgrade/crio.h"
#include "phases/upgrade/user_static_pods.h"
#include "node/wait_doctor.h"

namespace kcluster {
namespace {

using Row = Phase<UpgradeDrainPlan>;

constexpr const char* kKubelet = "kubelet.service";
constexpr Millis kPatience = std::chrono::minutes(1);
/// By then a new kubelet has stopped the static pods that it is going to recreate.
constexpr Millis kRecreationLimit = std::chrono::seconds(30);

Path drain_note() { return Path(paths::upgrade) / "drain.json"; }

void note(const DrainedNode& drained, Files& files) {
  const Json root{{"node", drained.node}, {"version", drained.version}, {"ours", drained.ours},
                  {"annotated", drained.is_annotated}};
  files.make_dir(paths::state, 0700);
  files.make_dir(paths::upgrade, 0700);
  files.write(drain_note(), root.dump(2) + "\n", {0600});
}

/// The cluster lets a kubelet cordon its own node and evict its pods, unless somebody changed that.
template <class Do>
void with_words(const UpgradeDrainPlan& plan, const Do& act) {
  try {
    act();
  } catch (const Refusal& refusal) {
    if (!plan.kubeconfig.empty() || (refusal.status != 401 && refusal.status != 403)) throw;
    throw Error(
        fmt::format("the kubelet's credentials have no permission to drain {}: {}", plan.drain.node,
                    refusal.what()),
        "use an administrator's kubeconfig: kcluster upgrade node --drain --kubeconfig FILE");
  }
}

Json node_of(const UpgradeDrainPlan& plan, const Client& api) {
  if (auto node = api.get("/api/v1/nodes/" + plan.drain.node)) return *std::move(node);
  throw Error("the cluster has no node " + plan.drain.node, "its nodes are: kubectl get nodes");
}

bool is_cordoned(const Json& node) { return value_in(node, "/spec/unschedulable") == true; }

/// nullopt: it is ready with the kubelet that is installed.
std::optional<std::string> still_missing(const Json& node, const std::string& version) {
  const auto runs = string_in(node, "/status/nodeInfo/kubeletVersion");
  if (runs != version) return "its kubelet is still " + (runs.empty() ? "unknown" : runs);
  return unready(node);
}

Client client(const UpgradeDrainPlan& plan, Ports& ports) {
  return Client(ports.http(drain_access(plan, ports.files)), {&ports.clock, kPatience});
}

/// By the kubelet's own list: the mirror pods still describe the pods that it is about to replace.
std::optional<std::string> unready_static_pod(const Json& pods) {
  bool has_server = false;
  for (const auto& pod : list_in(pods, "/items")) {
    if (string_in(pod, "/metadata/labels/tier") != "control-plane") continue;
    const auto component = string_in(pod, "/metadata/labels/component");
    if (!readiness(pod).ready) return component + " is not ready";
    has_server |= component == "kube-apiserver";
  }
  if (has_server) return std::nullopt;
  return "the kubelet has not read the manifests yet";
}

bool changes_minor(const UpgradeDrainPlan& plan, Ports& ports) {
  const auto running = attempt([&] {
    const Client api(ports.http(drain_access(plan, ports.files)));
    return Version::parse(string_in(node_of(plan, api), "/status/nodeInfo/kubeletVersion"));
  });
  const auto installed = Version::parse(plan.installed);
  return running && *running && installed && (*running)->minor != installed->minor;
}

AsidePlan control_plane_pods(const UpgradeDrainPlan& plan, const Files& files) {
  AsidePlan aside{{}, std::string(paths::upgrade) + "/aside", plan.cri_socket, plan.program};
  for (const auto* component : kControlPlanePods)
    if (files.look(manifest_path(component))) aside.pods.emplace_back(component);
  return aside;
}

/// A CRI-O of another minor version would remove all pods in any order, and may not find the
/// processes that the old one has started.
void restart_with_crio(const UpgradeDrainPlan& plan, Ports& ports) {
  auto aside = control_plane_pods(plan, ports.files);
  if (shutdown_seconds(ports.files) == 0) aside.grace = kNoGrace;
  const auto install = [&] {
    ports.system.unit(kKubelet, UnitAction::refresh);
    install_crio(plan.crio, ports);
  };
  const auto runtime = [&] { return ports.cri(plan.cri_socket); };
  with_all_pods_removed(aside, install, runtime, ports.files, ports.system, ports.http, ports.tell);
  wait_kubelet(plan.wait, read_only(ports, plan.cri_socket));
}

/// The new kubelet would stop them all at once, and so etcd under an API server that is draining.
void restart_with_static_pods(const UpgradeDrainPlan& plan, Ports& ports) {
  const auto aside = control_plane_pods(plan, ports.files);
  const auto put = [&] {
    put_all_back(aside, ports.files);
    ports.system.unit(kKubelet, UnitAction::refresh);
  };
  const auto runtime = [&] { return ports.cri(plan.cri_socket); };
  exchange(aside, put, runtime, ports.files, ports.system, ports.http, ports.tell);
  wait_kubelet(plan.wait, read_only(ports, plan.cri_socket));
}

void restart_kubelet(const UpgradeDrainPlan& plan, Ports& ports) {
  if (plan.control_plane) {
    const auto etcd = observe_etcd(ports.files);
    if (etcd && ports.files.look(manifest_path("etcd")))
      spare_member_if_running(*ports.etcd(etcd_access(*etcd, ports.files)), ports.clock,
                              ports.tell);
  }
  if (!plan.crio.empty()) return restart_with_crio(plan, ports);
  if (plan.control_plane) {
    if (shutdown_seconds(ports.files) > 0 && changes_minor(plan, ports))
      return restart_with_static_pods(plan, ports);
    if (shutdown_seconds(ports.files) == 0)
      hand_over_virtual_ip(ports.files, ports.system, ports.tell);
  }
  restart_drained_kubelet(plan, ports.system, read_only(ports, plan.cri_socket));
}

void await_node(const UpgradeDrainPlan& plan, Ports& ports) {
  if (plan.control_plane) {
    const auto access = drain_access(plan, ports.files);
    await_static_pods(plan, Client(ports.http(access)), ports.clock);
    wait_components(plan.wait, access, read_only(ports, plan.cri_socket));
  }
  const auto observed = read_only(ports, plan.cri_socket);
  Doctor doctor(observed);
  const auto overdue = ports.clock.now() + Seconds(30);
  await_upgraded_node(plan, client(plan, ports), ports.clock, [&] {
    if (!plan.control_plane || ports.clock.now() < overdue) return;
    if (const auto hopeful = attempt([&] { doctor.look({"etcd"}); }); !hopeful)
      throw doctor.explain(hopeful.why, {"etcd"});
  });
  await_user_static_pods(observed, ports.files);
}

bool is_control_plane(const UpgradeDrainPlan& plan) { return plan.control_plane; }

constexpr Row kDrain[] = {
    {"drain", "cordon the node and evict its pods",
     [](auto& p, auto& w) {
       auto api = client(p, w);
       drain_for_upgrade(p, w.files, api, w.clock, w.tell);
       note_user_static_pods(read_only(w, p.cri_socket), w.files);
     }},
};

constexpr Row kReturn[] = {
    {.name = "kubelet",
     .summary = "restart the kubelet",
     .run = restart_kubelet,
     .needs_cluster_lock = is_control_plane},
    {.name = "ready",
     .summary = "wait until the node is ready",
     .run = await_node,
     .needs_cluster_lock = is_control_plane,
     .skip_in_dry_run = true},
    {"uncordon", "uncordon the node and wait for its workloads",
     [](auto& p, auto& w) {
       auto api = client(p, w);
       end_drain(p, w.files, api, w.tell);
       if (p.drain.waits_for_workloads())
         await_moved_workloads(p.drain, NodeState::open, api, w.clock, w.tell);
     }},
};

}  // namespace

std::optional<DrainedNode> read_drained(const Files& files) {
  const auto text = files.read(drain_note());
  if (!text) return std::nullopt;
  const auto root = parse_json(*text);
  const auto& ours = value_in(root, "/ours");
  DrainedNode drained{string_in(root, "/node"), string_in(root, "/version"), ours == true,
                      value_in(root, "/annotated") == true};
  if (drained.node.empty() || !ours.is_boolean())
    throw Error(drain_note().string() + " names no drained node",
                "remove it; if the node is still cordoned: kubectl uncordon NODE");
  return drained;
}

Endpoint drain_access(const UpgradeDrainPlan& plan, const Files& files) {
  if (plan.kubeconfig.empty()) return kubelet_access(files).endpoint;
  return endpoint(read_kubeconfig(plan.kubeconfig, files));
}

void drain_for_upgrade(const UpgradeDrainPlan& plan, Files& files, Client& api, const Clock& clock,
                       const Tell& sink) {
  with_words(plan, [&] {
    SeenNode seen;
    const auto node = node_of(plan, api);
    seen.cordoned = is_cordoned(node) && !is_cordoned_for_maintenance(node);
    if (!plan.is_drained) refuse_unmanaged(plan.drain, api);  // before anything is noted
    note(drain_to_note(seen, read_drained(files), plan), files);
    if (plan.is_drained) return;
    ReplicaGuard guard;
    with_drained_node(plan.drain, [&] { return api; }, clock, sink, guard);
  });
}

void restart_drained_kubelet(const UpgradeDrainPlan& plan, System& system, const ReadPorts& ports) {
  system.unit(kKubelet, UnitAction::refresh);  // a package may have brought another unit
  system.unit(kKubelet, UnitAction::restart);
  wait_kubelet(plan.wait, ports);
}

void await_static_pods(const UpgradeDrainPlan& plan, const Client& api, const Clock& clock) {
  const auto give_up = clock.now() + kRecreationLimit;
  clock.await(
      "the new kubelet to run the control plane", 2 * kRecreationLimit,
      [&]() -> std::optional<std::string> {
        const auto pods = attempt([&] {
          return api.get("/api/v1/nodes/" + plan.drain.node + "/proxy/pods").value_or(Json());
        });
        const auto reason = pods ? unready_static_pod(*pods) : pods.why;
        return clock.now() < give_up ? reason : std::nullopt;
      });
}

void await_upgraded_node(const UpgradeDrainPlan& plan, const Client& api, const Clock& clock,
                         const std::function<void()>& throw_if_hopeless) {
  await_written(api, clock,
                "node " + plan.drain.node + " to be ready with its kubelet " + plan.installed,
                std::chrono::duration_cast<Millis>(plan.wait.kubelet_limit),
                [&] {
                  if (throw_if_hopeless) throw_if_hopeless();
                  return still_missing(node_of(plan, api), plan.installed);
                });
}

void end_drain(const UpgradeDrainPlan& plan, Files& files, Client& api, const Tell& sink) {
  const auto drained = read_drained(files);
  if (!drained) return;
  with_words(plan, [&] {
    uncordon_after_maintenance(plan.drain.node, api);
    if (drained->ours && !drained->is_annotated) uncordon(plan.drain.node, api);
  });
  if (is_cordoned(node_of(plan, api)))
    tell(sink, {Event::Kind::warning, plan.drain.node,
                "is still cordoned, as it was before; to uncordon it: kubectl uncordon " +
                    plan.drain.node});
  files.remove(drain_note());
}

std::span<const Phase<UpgradeDrainPlan>> upgrade_drain_table() { return kDrain; }
std::span<const Phase<UpgradeDrainPlan>> upgrade_return_table() { return kReturn; }

}  // namespace kcluster

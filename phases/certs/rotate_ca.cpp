#include "phases/certs/rotate_ca.h"

#include <fmt/format.h>
#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "config/join.h"
#include "host/memory_files.h"
#include "host/rfc3339.h"
#include "host/timeout_remedy.h"
#include "kube/bootstrap_token.h"
#include "kube/client.h"
#include "kubernetes/names.h"
#include "node/api.h"
#include "node/cluster_changes.h"
#include "node/reach.h"
#include "observe/membership.h"
#include "observe/stored_configuration.h"
#include "phases/certs/handover.h"
#include "phases/certs/plan/rotation.h"
#include "phases/certs/report/rotation.h"
#include "phases/certs/rotate_cluster.h"
#include "phases/certs/rotate_node.h"
#include "phases/certs/workloads.h"
#include "phases/join/kubelet_certificate.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/journal.h"
#include "phases/reconfigure/plan/change.h"
#include "phases/reconfigure/report/reconfigure.h"
#include "pki/key.h"
#include "plan/preflight.h"
#include "ports/ports.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

/// One run brings this node to the rotation's stage. On a control plane that has it already, and
/// once all others have, it begins the next one.
class RotateCa {
 public:
  RotateCa(const RotateCaOptions& options, const Approve& approve, Runner& runner)
      : options_(options), approve_(approve), runner_(runner), ports_(runner.observed()) {}

  void run() {
    for (const auto& name : options_.parts)
      if (name != "all") rotatable(name);
    if (!options_.status && resume_change(options_, runner_)) forget_change(ports_.files);
    member_ = observe_membership(ports_.files);
    const bool replaces_all =
        options_.compromised || !options_.from.empty() || ports_.files.look(kPendingHandover);
    if (member_.control_plane && !options_.status && !runner_.dry_run() && !replaces_all) {
      auto client = api();
      republish_rotation(ports_.files, client, ports_.tell);
    }
    if (options_.status)
      report(read_rotation(api()));
    else if (!options_.from.empty())
      take_over(read_handover(absolute(options_.from), ports_.files));
    else if (options_.compromised || ports_.files.look(kPendingHandover))
      begin_compromised();
    else if (const auto rotation = read_rotation(api()))
      proceed(*rotation);
    else
      begin();
  }

 private:
  /// Anew each time: the credentials change.
  Client api() const { return own_client(ports_); }
  Millis limit() const { return std::chrono::duration_cast<Millis>(change_limit(options_)); }
  Json own_node() const { return api().get("/api/v1/nodes/" + member_.node.name).value_or(Json()); }

  void require_control_plane() const {
    if (!member_.control_plane)
      throw Error("a worker can only follow a rotation that is under way",
                  "run the command on a control plane", Exit::usage);
  }

  std::vector<std::string> chosen_parts(const ClusterConfiguration& cluster) const {
    if (options_.parts.empty() || options_.rollback)
      throw Error("no CA rotation is under way",
                  "to begin one: kcluster certs rotate-ca cluster|etcd|front-proxy|sa|all",
                  Exit::usage);
    if (cluster.external_etcd && std::ranges::count(options_.parts, "etcd") > 0)
      throw Error("this cluster's etcd is external", "rotate its CA where etcd is managed",
                  Exit::usage);
    if (std::ranges::count(options_.parts, "all") == 0) return options_.parts;
    std::vector<std::string> all;
    for (const auto& part : kRotatable) all.emplace_back(part.name);
    if (cluster.external_etcd) std::erase(all, "etcd");
    return all;
  }

  NodeChange plan_stage(const Rotation& rotation, const std::function<void(Files&)>& edit) {
    const auto control_planes =
        member_.control_plane && !rotation.compromised ? count_control_planes(api()) : 1;
    auto change = new_change(options_, control_planes, runner_);
    MemoryFiles draft(&ports_.files);
    edit(draft);
    take_draft(draft, ports_.files, change);
    change.kubelet = rotation.parts.contains("cluster") && !change.files.empty();
    change.forward_only = rotation.compromised;
    auto shown = change_result(change, control_planes);
    shown.words.insert(0, stage_description(rotation) + "\n");
    ports_.report.results = {shown};
    return change;
  }

  NodeChange plan_control_plane_stage(const Rotation& rotation, const RotationKeys& keys,
                                      const ClusterConfiguration& cluster) {
    return plan_stage(rotation, [&](Files& draft) {
      rotate_control_plane(rotation, keys, cluster, draft, ports_.clock.now());
    });
  }

  NodeChange plan_worker_stage(const Rotation& rotation, const Endpoint& requester) {
    const SignKubelet sign = [&](const Key& key) {
      Client client(ports_.http(requester), {&ports_.clock, api_patience});
      return signed_certificate({.node = member_.node.name, .limit = limit()}, key, client,
                                ports_.clock);
    };
    return plan_stage(rotation, [&](Files& draft) {
      if (rotation.involves(NodeRole::worker))
        rotate_worker(rotation, runner_.dry_run() ? nullptr : sign, draft, ports_.clock.now());
    });
  }

  NodeChange plan_stored_stage(const Rotation& rotation) {
    if (!member_.control_plane) return plan_worker_stage(rotation, own_endpoint(ports_.files));
    const auto cluster = stored_configuration(api());
    auto present = signing_keys(rotation.part_names(), cluster.certificates_dir, ports_.files);
    return plan_control_plane_stage(rotation, stage_keys(rotation, std::move(present), api()),
                                    cluster);
  }

  bool confirmed() { return approve_("Go ahead?"); }

  void change_node(const NodeChange& change) {
    runner_.invalidate_rollbacks();
    if (member_.control_plane) remember_ca(ports_.files);
    if (!change.empty()) apply_change({change}, runner_);
    forget_change(
        ports_.files);  // it holds the previous keys, and only --rollback may undo a stage
  }

  void prove_stage(Rotation rotation) {
    if (!member_.control_plane && rotation.stage != RotationStage::trust)
      ports_.clock.await("the kubelet's serving certificate", limit(), [&] {
        return lacks_serving_certificate(ports_.files, ports_.clock.now());
      });
    auto client = api();
    mark_stage(rotation, member_.node.name, client);
    const auto stored =
        read_rotation(client);  // after a compromise, others may be faster than the first node
    if (stored && stored->mark() == rotation.mark()) {
      rotation = *stored;
      if (member_.control_plane) settle_stage(rotation, client, ports_.clock, ports_.tell);
    }
    report(rotation);
  }

  void begin() {
    require_control_plane();
    auto client = api();
    require_no_cluster_change(Operation::ca_rotation, client);
    const auto cluster = stored_configuration(client);
    const auto parts = chosen_parts(cluster);
    const auto old = signing_keys(parts, cluster.certificates_dir, ports_.files);
    const auto made = new_rotation(parts, cluster, ports_.files, ports_.clock.now());
    const auto change = plan_control_plane_stage(made.rotation, old, cluster);
    refuse_unsafe_restart({change}, ports_);
    if (!confirmed()) return;
    begin_rotation(made, old, client);
    save_rotation(client, ports_.files);
    change_node(change);
    prove_stage(made.rotation);
  }

  void enter(const Rotation& stored, const Rotation& next) {
    const auto change = plan_stored_stage(next);
    refuse_unsafe_restart({change}, ports_);
    if (!confirmed()) return;
    auto client = api();
    if (next.mark() != stored.mark()) update_rotation(stored, next, client);
    if (member_.control_plane) save_rotation(client, ports_.files);
    change_node(change);
    prove_stage(next);
  }

  void proceed(const Rotation& rotation) {
    for (const auto& name : options_.parts)
      if (name != "all" && !rotation.parts.contains(name)) throw rotation_under_way();
    if (options_.rollback && !rotation.reversed) {
      require_control_plane();
      return enter(rotation, rolled_back(rotation));
    }
    if (!has_stage(rotation, own_node())) return enter(rotation, rotation);
    if (!member_.control_plane) return report(rotation);
    if (rotation.settled.empty() && !runner_.dry_run()) return prove_stage(rotation);
    if (!pending_nodes(rotation, api()).empty()) return report(rotation);
    if (!runner_.dry_run()) clear_stale_pods(rotation);
    if (rotation.stage == RotationStage::drop)
      return runner_.dry_run() ? report(rotation) : finish(rotation);
    auto next = rotation;
    next.stage = rotation.stage == RotationStage::trust ? RotationStage::sign : RotationStage::drop;
    next.settled.clear();
    enter(rotation, next);
  }

  std::vector<std::string> pods_to_restart(const Rotation& rotation) const {
    if (!rotation.strands_pods()) return {};
    return stale_pods(rotation.settled, api());
  }

  /// They are not the user's workloads, and with an old CA bundle they would miss every new
  /// Service. A failure is only a warning, since --ignore-workloads is the way past stuck pods.
  void restart_builtin_addons(const Rotation& rotation) {
    auto client = api();
    const auto restart = [&] {
      const auto restarted = attempt([&] {
        restart_stale_pods(rotation.settled, limit(), client, ports_.clock,
                           RestartScope::kube_proxy_and_coredns);
      });
      if (!restarted)
        tell(ports_.tell, {Event::Kind::warning, "kube-proxy and CoreDNS",
                           "delete their pods, or they may lose the API: " + restarted.why});
    };
    const Step step{"workloads", "restart kube-proxy and CoreDNS", restart};
    runner_.run({&step, 1});
  }

  void clear_stale_pods(const Rotation& rotation) {
    if (options_.ignore_workloads && !options_.restart_workloads && rotation.strands_pods())
      return restart_builtin_addons(rotation);
    auto client = api();
    const Step restart{"workloads", "restart pods that hold the previous CA bundle or token", [&] {
                         restart_stale_pods(rotation.settled, limit(), client, ports_.clock);
                       }};
    try {
      if (options_.restart_workloads && rotation.strands_pods()) runner_.run({&restart, 1});
    } catch (Error& error) {
      if (lacks_specific_remedy(error))
        error.remedy = "check those pods (kubectl get pods -A), then run the same command again";
      throw;
    }
    const auto pods = pods_to_restart(rotation);
    if (pods.empty() || options_.ignore_workloads) return;
    throw Error("these pods may hold the previous CA bundle or token, and would lose the API: " +
                    join(pods, ", "),
                std::string(options_.restart_workloads ? "they have no controller: recreate them"
                                                       : "add --restart-workloads") +
                    ", or add --ignore-workloads if they reload both or do not use the API",
                Exit::preflight);
  }

  void finish(const Rotation& rotation) {
    auto client = api();
    if (const auto file = kHandoverFolder / "worker.json"; ports_.files.look(file))
      client.remove(client.path_of(token_secret({read_handover(file, ports_.files).token})));
    ports_.files.remove_tree(kHandoverFolder);
    end_rotation(client);
    ports_.report.results.push_back(finished_rotation_result(rotation));
  }

  Handover new_handover(const std::optional<Rotation>& replaced) const {
    const auto cluster = stored_configuration(api());
    auto parts = chosen_parts(cluster);
    if (replaced)
      for (const auto& name : replaced->part_names()) parts.push_back(name);
    Handover handover{new_rotation(parts, cluster, ports_.files, ports_.clock.now()), cluster,
                      make_token()};
    handover.made.rotation.stage = RotationStage::drop;
    handover.made.rotation.compromised = true;
    return handover;
  }

  void begin_compromised() {
    require_control_plane();
    const bool resumed = ports_.files.look(kPendingHandover).has_value();
    const auto stored = resumed ? std::nullopt : read_rotation(api());
    if (stored && stored->compromised) return proceed(*stored);
    const auto handover =
        resumed ? read_handover(kPendingHandover, ports_.files) : new_handover(stored);
    const auto change =
        plan_control_plane_stage(handover.made.rotation, handover.made.keys, handover.cluster);
    if (!confirmed()) return;
    write_handover(handover, ports_.files);
    tell(ports_.tell,
         {Event::Kind::notice, "other nodes",
          fmt::format(
              "copy control-plane.json or worker.json from {} to each, and run `kcluster certs "
              "rotate-ca --from FILE` there: on control planes now, on workers afterwards",
              kHandoverFolder.string())});
    change_node(change);
    auto client = api();
    if (handover.made.rotation.involves(NodeRole::worker))
      client.create_or_update(token_secret({handover.token,
                                            "lets workers follow a CA rotation",
                                            rfc3339(ports_.clock.now() + std::chrono::hours(24)),
                                            {"authentication"},
                                            {names::bootstrappers}}));
    begin_rotation(handover.made, {}, client);
    ports_.files.remove(kPendingHandover);
    prove_stage(handover.made.rotation);
  }

  void take_over(const Handover& handover) {
    const auto& rotation = handover.made.rotation;
    Endpoint requester{.url = own_endpoint(ports_.files).url, .token = handover.token.bearer()};
    if (rotation.involves(NodeRole::worker)) requester.authorities = rotation.signer("cluster");
    if (member_.control_plane) require_same_cluster(handover, ports_.files);
    const auto change = member_.control_plane ? plan_control_plane_stage(
                                                    rotation, handover.made.keys, handover.cluster)
                                              : plan_worker_stage(rotation, requester);
    if (!confirmed()) return;
    change_node(change);
    prove_stage(rotation);
  }

  void report(const std::optional<Rotation>& rotation) {
    auto& results = ports_.report.results;
    if (!rotation) return results.push_back({"rotation", nullptr, "no CA rotation is under way\n"});
    std::vector<std::string> pending;
    if (member_.control_plane) {
      for (const auto& node : pending_nodes(*rotation, api()))
        pending.push_back(string_in(node, "/metadata/name"));
      return results.push_back(rotation_result(*rotation, pending, pods_to_restart(*rotation)));
    }
    if (!has_stage(*rotation, own_node())) pending.push_back(member_.node.name);
    results.push_back(rotation_result(*rotation, pending, {}));
    if (pending.empty())
      results.back().words =
          "this node is done with this stage; for what is next, on a control plane: kcluster certs "
          "rotate-ca --status\n";
  }

  const RotateCaOptions& options_;
  const Approve& approve_;
  Runner& runner_;
  Ports& ports_;  ///< real ones: a dry run ends at the prompt, before any change
  JoinConfiguration member_;
};

}  // namespace

void rotate_ca(const RotateCaOptions& options, const Approve& approve, Runner& runner) {
  RotateCa(options, approve, runner).run();
}

}  // namespace kcluster

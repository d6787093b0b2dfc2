#include "phases/reconfigure/table.h"

#include <fmt/format.h>
#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/text.h"
#include "etcd/health.h"
#include "etcd/refusal.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_access.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "node/api.h"
#include "node/certs/authority.h"
#include "node/cluster_objects.h"
#include "node/drain.h"
#include "node/etcd/identity.h"
#include "node/kubelet.h"
#include "node/reach.h"
#include "node/rest.h"
#include "node/restart.h"
#include "node/wait_control_plane.h"
#include "node/wait_doctor.h"
#include "phases/images/bundle.h"
#include "phases/reconfigure/address.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/drain.h"
#include "phases/reconfigure/file_readers.h"
#include "phases/reconfigure/followers.h"
#include "phases/reconfigure/full_etcd.h"
#include "pki/digest.h"
#include "plan/cluster.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

using Reason = std::optional<std::string>;
constexpr const char* kServer = "kube-apiserver";
constexpr const char* kKubelet = "kubelet.service";
constexpr Seconds kKubeletStable{4};  // it is healthy before it has checked all of its settings

Millis limit_of(const NodeChange& change) {
  return std::chrono::duration_cast<Millis>(change.limit);
}

std::string flag_of(const char* component, const char* flag, const Files& files) {
  return flag_value(component_command(component, files), flag).value_or("");
}

bool has_member(const Files& files) { return files.look(manifest_path("etcd")).has_value(); }

/// This node's own member, or the external etcd, by the manifests as they are now.
std::shared_ptr<Etcd> open_etcd(const Ports& ports) {
  const auto server = [&](const char* flag) { return flag_of(kServer, flag, ports.files); };
  const auto urls = has_member(ports.files) ? flag_of("etcd", "advertise-client-urls", ports.files)
                                            : server(flag_names::etcd_servers);
  const auto access = etcd_access_of(
      {split(urls, ','), server("etcd-cafile"), server("etcd-certfile"), server("etcd-keyfile")},
      ports.files);
  if (!access)
    throw Error("the client certificate for etcd is missing",
                "create it: kcluster init phase certs apiserver-etcd-client");
  return ports.etcd(*access);
}

/// Members that drop their CA at once have no quorum until most of them have done so.
bool splits_etcd(const NodeChange& change, const Files& files) {
  return change.forward_only && change.writes(flag_of("etcd", "trusted-ca-file", files));
}

/// A member that does not respond, or has no leader, can stop without costing anything.
void check_etcd(const NodeChange& change, Ports& ports) {
  ports.files.remove(etcd_notes::change);
  const auto etcd = open_etcd(ports);
  const auto own = attempt([&] { return etcd->status(etcd->endpoints().front()); });
  if (!change.forward_only && !change.undoing && !own && change.restarts_pod("etcd"))
    throw Error("this node's etcd does not respond: " + own.why,
                "find the cause first: kcluster doctor");
  if (!own || own->leader == 0) return;
  const bool splits = splits_etcd(change, ports.files);  // so the leader may go at any moment
  try {
    refuse_while_full(change, *etcd);
    note_etcd_identity(etcd_notes::change, *etcd, ports.files);
  } catch (const EtcdRefusal&) {
    if (!splits) throw;
  } catch (const Silence&) {
    if (!splits) throw;
  }
  if (change.restarts_pod("etcd") && !splits)
    spare_member(health_before_stop(*etcd, ports.clock), *etcd, ports.tell);
}

void remove_outdated_checkpoints(const NodeChange& change, Files& files) {
  const auto root = kubelet_flag(files, "--root-dir").value;
  for (const auto& name : checkpoints_outdated_by(change, files))
    files.remove(Path(root.empty() ? paths::kubelet : root) / name);
}

/// The runtime comes first, because it has to stop the static pods.
void swap_files(const NodeChange& change, Ports& ports) {
  const auto& socket = change.restarts.cri_socket;
  if (const auto edits = edits_for_runtime(change.files, socket); !edits.empty()) {
    write_edits(edits, ports.files);
    restart_runtime(socket, ports);
    await_runtime(socket, ports);
  }
  const auto put = [&] {
    write_edits(change.files, ports.files);
    for (const auto& pod : change.restarts.pods)
      if (!change.writes(manifest_path(pod))) put_back(change.restarts, pod, ports.files);
    if (change.kubelet) {
      hide_hardened_kubelet_files(ports.files, ports.system);
      ports.system.unit(kKubelet, UnitAction::refresh);
    }
    remove_outdated_checkpoints(change, ports.files);
  };
  const auto runtime = [&] { return ports.cri(socket); };
  if (!change.restarts.pods.empty())
    return exchange(change.restarts, put, runtime, ports.files, ports.system, ports.http,
                    ports.tell);
  put();
  if (change.kubelet) ports.system.unit(kKubelet, UnitAction::restart);
}

/// A member that moved reaches its peers before they know its new URL, so it can tell them itself.
void announce_peer_urls(const NodeChange& change, Etcd& etcd, const Ports& ports) {
  const auto urls = split(flag_of("etcd", "initial-advertise-peer-urls", ports.files), ',');
  ports.clock.await("etcd to accept the new peer URL", limit_of(change), [&] {
    return not_yet(
        [&] { etcd.update_peer_urls(etcd.status(etcd.endpoints().front()).member_id, urls); });
  });
}

void await_component(const std::string& component, const NodeChange& change, const Missing& missing,
                     const Ports& ports) {
  const bool can_roll_back =
      change.restarts_pod(component) && !change.undoing && !change.forward_only;
  await_restart({component, change.limit, can_roll_back}, missing,
                read_only(ports, change.restarts.cri_socket));
}

void await_etcd(const NodeChange& change, const Ports& ports) {
  const auto etcd = open_etcd(ports);
  if (has_member(ports.files)) {
    const auto leaderless = [&] { return no_leader_yet(*etcd, etcd->endpoints().front()); };
    if (splits_etcd(change, ports.files))  // its log is full of TLS errors meanwhile
      ports.clock.await("most control planes to have the new etcd CA", limit_of(change),
                        leaderless);
    else
      await_component("etcd", change, leaderless, ports);
    disarm_after_new_quota(change, *etcd, ports.tell);
    if (!change.address_after.empty()) announce_peer_urls(change, *etcd, ports);
  }
  await_etcd_identity(etcd_notes::change, *etcd, ports.files, ports.clock);
}

Reason unanswered(const Endpoint& peer, const std::string& path, const Ports& ports) {
  const auto answer = attempt([&] { return ports.http(peer)->get(path); });
  if (!answer) return answer.why;
  return answer->ok() ? Reason() : fmt::format("{} returns {}", path, answer->status);
}

/// One that keeps exiting is not waited for if the change can be rolled back.
void await_stable_kubelet(const NodeChange& change, const Ports& ports) {
  std::set<Time> starts;
  const auto missing = [&]() -> Reason {
    const auto since = ports.system.running_since(kKubelet);
    if (since) starts.insert(*since);
    if (starts.size() - (since ? 1 : 0) >= kExitsToGiveUp && !change.undoing &&
        !change.forward_only)
      throw Error("it keeps exiting");
    return since && ports.clock.now() - *since >= kKubeletStable ? Reason() : "it is starting";
  };
  await_explained("the kubelet to start", change.limit, missing, "kubelet",
                  read_only(ports, change.restarts.cri_socket));
}

void await_kubelet(const NodeChange& change, const Ports& ports) {
  const auto path = "/api/v1/nodes/" + change.node;
  const auto registered_by = ports.clock.now() + Seconds(30);  // a kubelet that starts creates it
  const auto missing = [&] {
    const auto server = kubelet_access(ports.files).endpoint;
    auto why = unanswered(server, path, ports);
    if (why && ports.clock.now() > registered_by &&
        attempt([&] { return ports.http(server)->get(path).status; }).value == 404)
      throw deleted_node_error(change.node);
    return why;
  };
  std::vector<std::string> involved{"kubelet"};
  if (change.control_plane) involved.emplace_back(kServer);
  const Unhealthy unhealthy = [&] { return involved; };
  await_explained("the kubelet to reach the cluster", change.limit, missing, unhealthy,
                  read_only(ports, change.restarts.cri_socket));
}

/// An API server that rejects a new file stays healthy with the old one, until its next start.
void await_reread(const NodeChange& change, const Endpoint& server, const Ports& ports) {
  constexpr Millis kLimit = Seconds(75);  // it checks the file at least once a minute
  for (const auto& named : named_files(kServer, ports.files)) {
    const auto edit = std::ranges::find(change.files, named.path, &FileEdit::path);
    if (!is_reread_flag(named.flag) || edit == change.files.end() || edit->before == edit->after)
      continue;
    const auto digest = "sha256:" + hex(sha256(ports.files.read(named.path).value_or("")));
    const auto missing = [&]() -> Reason {
      const auto metrics = ports.http(server)->get("/metrics");
      if (metrics.body.find(digest) != std::string::npos) return std::nullopt;
      return "it has not accepted the file; its log says why";
    };
    ports.clock.await("the API server to load " + named.path, std::min(kLimit, limit_of(change)),
                      missing);
  }
}

void await_health(const NodeChange& change, Ports& ports) {
  const auto view = read_only(ports, change.restarts.cri_socket);
  if (change.kubelet) await_stable_kubelet(change, ports);
  wait_kubelet({.kubelet_limit = change.limit}, view);
  if (!change.restarts.pods.empty()) await_etcd(change, ports);
  if (change.control_plane) {
    auto server = own_endpoint(ports.files);
    const auto certificate = flag_of(kServer, flag_names::tls_cert_file, ports.files);
    if (change.writes(certificate))  // trust that one alone, to see that it is served
      server.authorities = read_certificates(ports.files, certificate)->front().pem();
    for (const auto* component : kKubernetesComponents) {
      const auto missing = [&] { return failed_probe(component, server, view); };
      await_component(component, change, missing, ports);
    }
    if (!change.restarts_pod(kServer) && !change.undoing) await_reread(change, server, ports);
  }
  if (change.kubelet) await_kubelet(change, ports);
}

void update_cluster(const NodeChange& change, Ports& ports) {
  auto api = own_client(ports);
  if (!change.address_after.empty()) publish_address(change, api);
  // Marks first: this node's own mark still protects its previous settings from being dropped.
  if (!change.settings_after.is_null() && !change.undoing) mark_followers(change, api);
  edit_objects(change, api, ports.tell);
  if (!change.settings_after.is_null() && change.undoing) mark_followers(change, api);
  if (change.proxy) replace_proxy_pod(change.node, api);
  if (!change.undoing) await_addons(change, api, ports.clock, ports.tell);
}

bool touches_node(const NodeChange& change) { return !change.files.empty() || change.kubelet; }

/// Other nodes also have to follow settings that were stored already.
bool touches_cluster(const NodeChange& change) {
  return !change.objects.empty() || change.proxy || change.settings_before != change.settings_after;
}

/// What did not work before a change will not be healthy after its rollback: only the files go
/// back.
bool only_files(const NodeChange& change) { return change.undoing && change.forward_only; }

/// A change that repairs a node cannot expect the API to grant a lock.
bool restarts_in_order(const NodeChange& change) {
  return !change.restarts.pods.empty() && !change.forward_only;
}

bool drains_node(const NodeChange& change) { return change.drain.has_value(); }

constexpr Phase<NodeChange> kChange[] = {
    {.name = "images",
     .summary = "pull new images",
     .run = [](auto& p, auto& w) { provide_images({p.images}, p.restarts.cri_socket, w); },
     .wanted = [](auto& p) { return !p.images.empty() && !only_files(p); },
     .read_only = true},
    // No journal records it, so that its failure does not restart the kubelet for a rollback.
    {.name = "drain",
     .summary = "drain the node for a new CPU or memory manager policy",
     .run = drain_for_change,
     .wanted = drains_node,
     .read_only = true},
    {.name = "etcd",
     .summary = "check that etcd keeps its quorum",
     .run = check_etcd,
     .wanted = [](auto& p) { return !p.restarts.pods.empty() && !only_files(p); },
     .read_only = true,
     .needs_cluster_lock = restarts_in_order},
    {.name = "swap",
     .summary = "write the files and restart what reads them",
     .run = swap_files,
     .wanted = touches_node,
     .needs_cluster_lock = restarts_in_order},
    {.name = "health",
     .summary = "wait until this node is healthy",
     .run = await_health,
     .wanted = [](auto& p) { return touches_node(p) && !only_files(p); },
     .needs_cluster_lock = restarts_in_order},
    {.name = "uncordon",
     .summary = "uncordon the drained node",
     .run = uncordon_after_change,
     .wanted = drains_node},
    {.name = "cluster",
     .summary = "update the cluster's objects",
     .run = update_cluster,
     .wanted = [](auto& p) { return touches_cluster(p) && !only_files(p); }},
};

}  // namespace

std::span<const Phase<NodeChange>> change_table() { return kChange; }

}  // namespace kcluster

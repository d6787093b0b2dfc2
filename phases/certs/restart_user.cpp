#include <algorithm>

#include "base/attempt.h"
#include "base/json.h"
#include "base/text.h"
#include "etcd/health.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/certs/authority.h"
#include "node/rest.h"
#include "node/restart.h"
#include "observe/services.h"
#include "phases/certs/certificate_users.h"
#include "status/health_probes.h"
#include "workflow/kubelet_guard.h"

namespace kcluster {
namespace {

using Reason = std::optional<std::string>;

constexpr Millis kAnswer{10000};
constexpr Seconds kElection{15};     // members that can be reached elect in one or two
constexpr const char* kEtcd = "etcd";
constexpr const char* kApiServer = "kube-apiserver";
constexpr const char* kKubelet = "kubelet.service";

/// When the last of its files came.
Time changed(const CertificateUser& user, const Files& files) {
  Time last{};
  for (const auto& file : user.files)
    if (const auto seen = files.look(files.resolved(file))) last = std::max(last, seen->modified);
  return last;
}

/// Who serves with that pair is trusted, and nobody else.
Endpoint pinned(const std::string& url, const std::string& certificate, const Files& files) {
  Endpoint endpoint;
  endpoint.url = url;
  endpoint.timeout = kAnswer;
  if (const auto chain = read_certificates(files, certificate))
    endpoint.authorities = chain->front().pem();
  return endpoint;
}

Reason api_server(const ReadPorts& ports) {
  const auto command = component_command(kApiServer, ports.files);
  Endpoint asking;
  if (ports.files.look(paths::admin_conf))
    asking = endpoint(read_kubeconfig(paths::admin_conf, ports.files));
  const auto file = flag_value(command, flag_names::tls_cert_file).value_or("");
  asking.authorities = pinned("", file, ports.files).authorities;
  return failed_probe(kApiServer, asking, ports);
}

/// An address where etcd serves with a pair of its own.
struct EtcdDoor {
  const char *certificate, *key, *urls;  ///< flags
};
constexpr EtcdDoor kClients{"cert-file", "key-file", "listen-client-urls"};
constexpr EtcdDoor kPeers{"peer-cert-file", "peer-key-file", "listen-peer-urls"};

/// What a door says to etcd's own pair: etcd wants to know who asks. nullopt: that pair may not
/// ask, or none is needed.
std::optional<Response> ask_door(const EtcdDoor& door, const std::string& path,
                                 const ReadPorts& ports) {
  const auto command = component_command(kEtcd, ports.files);
  const auto certificate = flag_value(command, door.certificate);
  const auto key = flag_value(command, door.key);
  const auto url = split(flag_value(command, door.urls).value_or(""), ',').front();
  if (!certificate || !key || !url.starts_with("https://")) return std::nullopt;
  auto endpoint = pinned(url, *certificate, ports.files);
  if (!Certificate::parse(endpoint.authorities, *certificate).front().allows(Usage::client_auth))
    return std::nullopt;
  endpoint.client_certificate = endpoint.authorities;
  endpoint.client_key = std::make_shared<const Secret>(ports.files.read(*key).value_or(""));
  return ports.http(endpoint)->get(path);
}

Reason etcd(const RestartPlan& plan, Ports& ports) {
  for (const auto& door : {kClients, kPeers}) ask_door(door, "/version", read_only(ports));
  const auto here = plan.access.etcd();
  const auto status = here->status(here->endpoints().front());
  return status.leader != 0 ? std::nullopt : Reason("etcd has no leader yet");
}

/// nullopt: it is well, and what it serves with is what lies on disk.
Reason ask(const CertificateUser& user, const RestartPlan& plan, Ports& ports) {
  if (user.component == kEtcd) return etcd(plan, ports);
  return user.component == kApiServer ? api_server(read_only(ports))
                                      : failed_probe(user.component, {}, read_only(ports));
}

/// It runs, and no other member of its cluster does. etcd answers no client before it has found a
/// leader once, its peers from the start (etcdserver/api/etcdhttp, /members).
bool lonely(const RestartPlan& plan, Ports& ports) {
  const auto alone = attempt([&] {
    const auto answer = ask_door(kPeers, "/members", read_only(ports));
    const auto members = answer ? parse_json(answer->body) : Json();
    if (!members.is_array() || members.size() < 2) return false;
    const auto etcd = plan.access.etcd();
    const auto leader = attempt([&] { return etcd->status(etcd->endpoints().front()).leader; });
    return !leader || *leader == 0;
  });
  return alone && *alone;
}

RestartRequest request_for(const CertificateUser& user, const RestartPlan& plan, Ports& ports) {
  return {.components = {{.component = user.component,
                          .since = changed(user, ports.files),
                          .unhealthy = [&] { return ask(user, plan, ports); }}},
          .cri_socket = plan.cri_socket,
          .goal = "with its new certificate"};
}

}  // namespace

bool stop_user(const CertificateUser& user, const RestartPlan& plan, Ports& ports) {
  auto request = request_for(user, plan, ports);
  request.waits = false;
  return restart_components(request, plan.access, ports);
}

bool restart_user(const CertificateUser& user, const RestartPlan& plan, Ports& ports) {
  return restart_components(request_for(user, plan, ports), plan.access, ports);
}

void restart_with_etcd(const RestartPlan& plan, Ports& ports) {
  const auto& etcd = *plan.find(kEtcd);
  const auto runtime = [&] { return ports.cri(plan.cri_socket); };
  const auto is_stale = [&](const CertificateUser& user) {
    return runs_from_before(user.component, changed(user, ports.files), *runtime());
  };
  // A kubelet that would not start again keeps running, and restarts the pods one by one.
  if (is_stale(etcd) && !restart_would_lose_kubelet(
                            observe_services(ports.files, ports.system, ports.clock.now()))) {
    AsidePlan aside{{}, paths::restart_aside, plan.cri_socket,
                    ports.system.facts().program, stop_grace(kApiServer, plan.access, ports)};
    for (const auto& user : plan.users)
      if (std::ranges::count(plan.skipped, user.component) == 0 && is_stale(user))
        aside.pods.push_back(user.component);
    spare_member_if_running(*plan.access.etcd(), ports.clock, ports.tell);
    const auto put = [&] { put_all_back(aside, ports.files); };
    exchange(aside, put, runtime, ports.files, ports.system, ports.http, ports.tell);
  }
  restart_user(etcd, plan, ports);
  if (!plan.find(kApiServer) && ports.files.look(manifest_path(kApiServer)))
    restart_user({kApiServer, {}}, plan, ports);  // only waits for it
}

Leader restart_member(const CertificateUser& user, const RestartPlan& plan, Ports& ports) {
  auto request = request_for(user, plan, ports);
  // others whose certificates have ended do not answer, though old connections still hold them
  request.quorum_loss = QuorumLoss::allowed;
  std::optional<Time> alone;
  auto leader = Leader::known;
  request.components.front().unhealthy = [&]() -> Reason {
    const auto answer = attempt([&] { return ask(user, plan, ports); });
    auto reason = answer ? *answer : Reason(answer.why);
    if (!reason || !lonely(plan, ports)) {
      alone.reset();
      return reason;
    }
    const auto now = ports.clock.now();
    if (!alone) alone = now;
    if (now - *alone < kElection) return reason;
    leader = Leader::wanting;
    return std::nullopt;
  };
  restart_components(request, plan.access, ports);
  return leader;
}

void restart_kubelet(const RestartPlan& plan, Ports& ports) {
  require_restartable_kubelet(ports.files, ports.system, ports.clock.now());
  ports.system.unit(kKubelet, UnitAction::restart);
  wait_kubelet({}, read_only(ports, plan.cri_socket));
}

}  // namespace kcluster

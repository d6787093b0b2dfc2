#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "etcd/health.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"
#include "phases/join/etcd_join.h"

namespace kcluster {
namespace {

constexpr const char* kPods =
    "/api/v1/namespaces/kube-system/pods?labelSelector=component%3Detcd%2Ctier%3Dcontrol-plane";
constexpr const char* kClientUrl =
    "/metadata/annotations/kubeadm.kubernetes.io~1etcd.advertise-client-urls";
constexpr Millis kPatience{10000};  // a busy member is not out of reach

std::string needed(const std::string& path, const Files& files) {
  if (auto text = files.read(path)) return *text;
  throw Error("an etcd client needs " + path + ", which does not exist",
              "run the earlier phases first: kcluster join phase control-plane-prepare all");
}

/// Only silence says that nobody is there; a fault of certificates is an answer, of TLS.
std::optional<Finding> unreachable(const std::string& node, const std::string& url,
                                   const Dial& dial) {
  Endpoint peer;
  peer.url = url;
  peer.verify = Endpoint::Verify::no;
  peer.timeout = kPatience;
  const auto answer = attempt([&] { return dial(peer)->get("/version").status; });
  if (!answer.silence) return std::nullopt;
  return Finding{Finding::Weight::error, "EtcdReachable", "",
                 "etcd of " + node + " cannot be reached: " + answer.why,
                 "open the port of " + url + " between the control planes"};
}

/// Any kubelet can create a mirror pod with these labels, so those of control planes come first.
std::vector<std::string> announced(const std::string& own_url, const Client& api) {
  const auto pods = api.get(kPods).value_or(Json());
  std::vector<std::string> of_control_planes, of_others;
  for (const auto& pod : list_in(pods, "/items")) {
    auto url = string_in(pod, kClientUrl);
    if (!url.starts_with("https://") || url == own_url) continue;
    const auto name = string_in(pod, "/spec/nodeName");
    const auto node = name.empty() ? std::nullopt : api.get("/api/v1/nodes/" + name);
    (node && is_control_plane_node(*node) ? of_control_planes : of_others).push_back(std::move(url));
  }
  return of_control_planes.empty() ? of_others : of_control_planes;
}

}  // namespace

// Right after an init its kubelet may not have told the API server of the static pods: it tries
// again only when it next looks at the pod.
std::vector<std::string> etcd_endpoints(const EtcdJoinPlan& plan, const Client& api,
                                        const Clock& clock) {
  std::vector<std::string> out;
  const auto limit = std::chrono::duration_cast<Millis>(plan.limit);
  clock.await("etcd of another control plane", limit, [&]() -> std::optional<std::string> {
    out = announced(plan.client_url, api);
    if (!out.empty()) return std::nullopt;
    throw Silence("there is no etcd pod on another control plane",
                  "check its pods: kubectl -n kube-system get pods -l component=etcd");
  });
  return out;
}

EtcdAccess etcd_access(const EtcdJoinPlan& plan, const Client& api, const Files& files,
                       const Clock& clock) {
  EtcdAccess access;
  access.endpoints = etcd_endpoints(plan, api, clock);
  access.authorities = needed(plan.authority, files);
  access.client_certificate = needed(plan.certificate, files);
  access.client_key = std::make_shared<const Secret>(needed(plan.key, files));
  return access;
}

void await_quorum(const EtcdJoinPlan& plan, const Etcd& etcd, const Clock& clock) {
  const auto limit = std::chrono::duration_cast<Millis>(plan.limit);
  // at the limit the check says what is wrong
  attempt([&] {
    clock.await("etcd to have a quorum", limit, [&]() -> std::optional<std::string> {
      const auto health = look_at_health(etcd);
      for (const auto& each : health.members)
        for (const auto& url : each.member.peer_urls)
          if (url == plan.peer_url) return std::nullopt;  // left by an earlier try
      return health.quorum().against_adding(Etcd::Role::learner);
    });
    return true;
  });
}

void check_etcd(const EtcdJoinPlan& plan, const Etcd& etcd, const Dial& dial) {
  const auto health = look_at_health(etcd);
  std::vector<Finding> findings;
  bool own = false;  // left by an earlier try, which etcd_join goes on with
  for (const auto& each : health.members) {
    const auto& member = each.member;
    const auto& peers = member.peer_urls;
    if (std::find(peers.begin(), peers.end(), plan.peer_url) != peers.end()) {
      own = true;
      continue;
    }
    for (const auto* urls : {&member.client_urls, &peers})
      for (const auto& url : *urls)
        if (auto finding = unreachable(member_label(member), url, dial))
          findings.push_back(std::move(*finding));
  }
  const auto against = health.quorum().against_adding(Etcd::Role::learner);
  if (against && !own)
    findings.push_back({Finding::Weight::error, "EtcdQuorum", "", *against,
                        "see `kcluster etcd members` on a control plane"});
  if (findings.empty()) return;
  Error error("etcd cannot accept this node as a member",
              "fix the problems listed, then join again");
  error.findings = std::move(findings);
  throw error;
}

}  // namespace kcluster

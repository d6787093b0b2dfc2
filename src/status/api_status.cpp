#include "status/api_status.h"

#include "base/json_in.h"
#include "base/timed_out.h"
#include "base/yaml.h"
#include "kube/client.h"
#include "kube/tokens.h"
#include "kubernetes/control_plane.h"
#include "status/health_probes.h"
#include "status/nodes.h"
#include "status/time_left.h"

namespace kcluster {
namespace {

constexpr const char* kSystem = "/api/v1/namespaces/kube-system";
constexpr const char* kLeases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/";

/// The kubeconfig's server, then the API server whose manifest is here.
std::vector<Endpoint> candidates(const StatusQuery& query) {
  std::vector<Endpoint> all;
  if (!query.cluster) return all;
  all.push_back(endpoint(*query.cluster));
  const auto here = attempt(
      [&] { return component_probe("kube-apiserver", {}, all.front(), query.files).endpoint; });
  if (here && here->url != all.front().url) all.push_back(*here);
  return all;
}

std::string version_of(const Json& kubeadm_config) {
  const auto text = string_in(kubeadm_config, "/data/ClusterConfiguration");
  const auto configuration = one_mapping(text, "kubeadm-config");
  return configuration ? string_in(*configuration, "/kubernetesVersion") : "";
}

std::vector<TokenSecret> tokens_without_secrets(const Client& api) {
  auto tokens = list_tokens(api).tokens;
  for (auto& token : tokens) token.secret.reset();
  return tokens;
}

template <class T>
void note(const TimedAttempt<T>& failed, const std::string& what, ApiStatus& seen) {
  seen.unseen.push_back(what + failed.why);
  if (failed.late) seen.late.push_back(seen.unseen.back());
}

/// Everything but the Nodes, each for itself: who asks may not be allowed to see all of it.
void look_around(const Client& api, Time now, ApiStatus& seen) {
  const auto look_at = [&](const std::string& what, auto&& look) {
    if (const auto done = attempt_in_time([&] { return look(), true; }); !done)
      note(done, done.late ? what + ": " : "", seen);
  };
  look_at("kubeadm-config", [&] {
    const auto config = api.get(std::string(kSystem) + "/configmaps/kubeadm-config");
    seen.version = config ? version_of(*config) : "";
  });
  look_at("the control plane's pods", [&] {
    const auto list = api.get(std::string(kSystem) + "/pods?labelSelector=tier%3Dcontrol-plane");
    seen.pods = mirror_pods(list.value_or(Json::object()));
  });
  for (const auto* name : kElectedComponents)
    look_at(std::string("the lease of ") + name, [&] {
      const auto lease = api.get(std::string(kLeases) + name);
      seen.leaders[name] = lease ? lease_holder(*lease, now) : "";
    });
  look_at("bootstrap tokens", [&] { seen.tokens = tokens_without_secrets(api); });
}

constexpr const char* kNodes = "/api/v1/nodes";

/// A kubelet may see its own Node when it may not see all.
std::vector<NodeStatus> own_node_alone(const Client& api, const std::optional<std::string>& own) {
  const auto node =
      attempt([&] { return own ? api.get(std::string(kNodes) + "/" + *own) : std::nullopt; });
  if (!node || !*node) return {};
  return {node_status(**node)};
}

std::optional<std::vector<NodeStatus>> list_nodes(const Client& api) {
  std::vector<NodeStatus> nodes;
  if (!api.for_each(kNodes, [&](const Json& node) { nodes.push_back(node_status(node)); }))
    return std::nullopt;
  return nodes;
}

}  // namespace

ApiStatus ask_api(const StatusQuery& query, const std::optional<std::string>& own_node) {
  ApiStatus seen;
  const TimeLeft time(query.clock, query.patience);
  const auto servers = candidates(query);
  for (const auto& server : servers) {
    const bool last = &server == &servers.back();
    const TimeLeft its(query.clock, last ? time.left() : time.left() / 2);
    const auto nodes = ask_again(
        its,
        [&] {
          const Client asked(http_within(its, server, query.http));
          return attempt_in_time([&] { return list_nodes(asked); });
        },
        [](const auto& answer) { return answer || answer.late || !answer.silence; });
    if (!nodes) {
      note(nodes, "the cluster at " + server.url + ": ", seen);
      if (nodes.silence && !nodes.late) seen.fault = nodes.why;
      if (nodes.silence) continue;
    }
    const Client api(http_within(time, server, query.http));
    seen.endpoint = server.url;
    seen.fault.clear();
    seen.nodes = nodes ? nodes->value_or(std::vector<NodeStatus>{}) : own_node_alone(api, own_node);
    seen.all_nodes = nodes && nodes->has_value();
    if (!nodes && seen.nodes.empty()) seen.late.push_back(seen.unseen.back());  // as after a 401
    look_around(api, query.clock.now(), seen);
    return seen;
  }
  if (!seen.late.empty()) seen.fault.clear();
  return seen;
}

}  // namespace kcluster

#include "workflow/api_servers.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/client.h"
#include "kubernetes/names.h"
#include "status/components.h"

namespace kcluster {
namespace {

constexpr const char* kApiServer = "kube-apiserver";
constexpr const char* kPods =
    "/api/v1/namespaces/kube-system/pods?labelSelector=tier%3Dcontrol-plane";
constexpr Millis kAnswer{5000};

struct Found {
  std::set<std::string> nodes, urls;
};

/// A server that is just restarting has no pod for a moment, but its node is there.
Found look(const std::shared_ptr<Http>& server) {
  const Client api(server);
  Found found;
  for (const auto& pod : mirror_pods(api.get(kPods).value_or(Json::object()))) {
    if (pod.component != kApiServer) continue;
    found.nodes.insert(pod.node);
    if (!pod.address.empty()) found.urls.insert("https://" + pod.address);
  }
  const auto list =
      api.get(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label);
  for (const auto& node : list ? list_in(*list, "/items") : Json::array())
    found.nodes.insert(string_in(node, "/metadata/name"));
  return found;
}

}  // namespace

ApiServers::ApiServers(std::vector<Endpoint> known, Dial dial)
    : known_(std::move(known)), dial_(std::move(dial)) {
  for (auto& each : known_) each.timeout = kAnswer;
  reopen();
}

void ApiServers::reopen() {
  open_.clear();
  for (const auto& each : known_) open_.push_back(dial_(each));
}

void ApiServers::ask(const std::function<void(const std::shared_ptr<Http>&)>& call) const {
  if (open_.empty()) throw Error("there is no administrator's kubeconfig");
  for (std::size_t i = 0; i + 1 < open_.size(); ++i)
    if (attempt([&] { call(open_[i]); })) return;
  call(open_.back());
}

std::size_t ApiServers::find_all() {
  Found found;
  ask([&](const auto& server) { found = look(server); });
  for (const auto& each : known_) found.urls.erase(each.url);
  for (const auto& url : found.urls) {
    auto other = known_.front();
    other.url = url;
    known_.push_back(std::move(other));
  }
  reopen();
  return found.nodes.size();
}

}  // namespace kcluster

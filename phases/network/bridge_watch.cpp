#include "phases/network/bridge_watch.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/await.h"
#include "kube/kubelet_access.h"
#include "kube/watch.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"

namespace kcluster {
namespace {

/// Between two repairs; also between two lists where the right to watch is missing.
constexpr Seconds kPeriod{10};
constexpr Seconds kAfterSilence{2};

class BridgeWatcher {
 public:
  explicit BridgeWatcher(Ports& ports) : ports_(ports) {}

  /// Returns when the nodes have to be listed again.
  void follow() {
    const auto access = kubelet_access(ports_.files);
    node_ = access.node;
    cluster_ = read_bridge_cluster(Client(ports_.http(access.endpoint)));
    place_ = place();
    apply();
    while (watch_once()) failure_.clear();
  }

  void report(const std::string& failure) {
    if (std::exchange(failure_, failure) != failure)
      tell(ports_.tell, {Event::Kind::warning, "", failure + "; trying again"});
  }

 private:
  Client api() const { return Client(ports_.http(kubelet_access(ports_.files).endpoint)); }

  /// False if it ended early, as when the API server shuts down. etcd may come back with an earlier
  /// revision then, and a watch from ours would stay silent for good.
  bool watch_once() {
    auto endpoint = kubelet_access(ports_.files).endpoint;  // the kubelet rotates its certificate
    endpoint.timeout = kWatchTime + kPeriod * 3;
    const auto began = ports_.clock.now();
    cluster_.version =
        watch_collection(*ports_.http(endpoint), "/api/v1/nodes", cluster_.version,
                         {[this](const Json& node) { update(node); },
                          [this](const Json& node) { forget(node); }, [this] { apply_if_due(); }});
    return ports_.clock.now() - began >= kWatchTime;
  }

  void update(const Json& object) {
    const auto node = bridge_node(object);
    const auto before = std::exchange(cluster_.nodes[node.name], node);
    changed_ |= before != node;
    // That node may know of a change to the tunnel's settings.
    if (before.tunnel != node.tunnel && !cluster_.tunnel.is_followed_by(node.tunnel))
      cluster_.tunnel = shared_tunnel(api());
    if (before.has_firewall != node.has_firewall && node.has_firewall != cluster_.has_firewall)
      cluster_.has_firewall = has_firewall(api());
  }

  void forget(const Json& object) {
    changed_ |= cluster_.nodes.erase(string_in(object, "/metadata/name")) > 0;
  }

  /// What the open watch depends on: the kubelet's cluster, and the node's own addresses. Throws
  /// Error once the node has left its cluster, as after `kubeadm reset`.
  std::vector<std::string> place() const {
    const auto access = kubelet_access(ports_.files);
    std::vector<std::string> parts{access.node, access.endpoint.url, access.endpoint.authorities};
    const auto own = cluster_.nodes.find(node_);
    for (const auto& address : ports_.system.facts().addresses)
      if (own != cluster_.nodes.end() &&
          std::ranges::count(own->second.addresses, parse_ip(address.ip)) > 0)
        parts.push_back(address.ip);
    return parts;
  }

  void apply_if_due() {
    if (!changed_ && std::chrono::abs(ports_.clock.now() - applied_) < kPeriod) return;
    if (place() != place_) throw Silence("the node's address or its cluster has changed");
    apply();
  }

  /// A webhook may refuse it for a while; the next repair tries again.
  void announce(const BridgeWork& work) {
    auto client = api();
    if (const auto done = attempt([&] { announce_tunnel(node_, work, client); }); !done)
      report("cannot announce the tunnel: " + done.why);
  }

  void apply() {
    const auto work = apply_bridge(node_, cluster_, ports_.files, ports_.system, ports_.tell);
    if (const auto& own = cluster_.nodes.at(node_);
        own.tunnel != tunnel_end(work) || own.has_firewall != work.has_firewall)
      announce(work);
    std::set<std::string> warned;
    for (const auto& finding : work.findings) {
      warned.insert(finding.name + finding.what);
      if (!warned_.contains(finding.name + finding.what))
        tell(ports_.tell,
             {Event::Kind::warning, finding.name, finding.what + "; " + finding.remedy});
    }
    warned_ = std::move(warned);
    changed_ = false;
    applied_ = ports_.clock.now();
  }

  Ports& ports_;
  std::string node_, failure_;
  BridgeCluster cluster_;
  std::vector<std::string> place_;
  bool changed_ = false;
  Time applied_;
  std::set<std::string> warned_;
};

}  // namespace

void watch_bridge(Ports& ports) {
  BridgeWatcher watcher(ports);
  try {
    for (;;) {
      const auto followed = attempt([&] { watcher.follow(); });
      if (!followed) watcher.report(followed.why);
      pause(ports.clock, followed || followed.silence ? kAfterSilence : kPeriod);
    }
  } catch (const Interrupted&) {
    return;  // that is how a service is stopped
  }
}

}  // namespace kcluster

#pragma once
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "base/json.h"
#include "host/clock.h"
#include "kube/client.h"
#include "machines/members.h"

namespace kcluster {

struct DrainChoices {
  std::string batch = "10%";    ///< of the workers, or a number
  bool force = false;           ///< also evicts pods without a controller
  std::string timeout = "10m";  ///< for a drain, and again for the node to come back
};

/// Takes nodes out of service for some work, without an outage: control planes one by one, with
/// etcd's quorum checked and the cluster lock held, then workers in batches. Each is drained
/// before, and Ready afterwards. The first failure ends it, and only nodes that were cordoned
/// before stay so.
class Maintenance {
 public:
  /// Throws Error (exit usage) for invalid choices, and Error if a machine cannot be reached.
  Maintenance(const DrainChoices& choices, Members& members);

  using Work = std::function<void(const std::string& name)>;
  /// `done` is called for a node that is back in service.
  void roll(const Members::Names& names, const std::string& summary, const Work& work,
            const Work& done = {});

  /// Whether an interrupted run has left the node cordoned.
  bool is_unfinished(const std::string& name) const;

  /// Call it before the node's control plane stops. Throws Error if etcd would lose its quorum.
  void hand_over(const std::string& name);

  /// Until `missing` has nothing more to say of the Node, and it is Ready.
  void await_node(const std::string& name,
                  const std::function<std::optional<std::string>(const Json& node)>& missing);

  Millis timeout() const { return timeout_; }

 private:
  void service(const std::string& name, const Work& work);
  void drain_node(const std::string& name);
  void release(const std::string& name);
  bool is_control_plane(const std::string& name) const;

  Members& members_;
  bool force_;
  std::size_t batch_;
  Millis timeout_;
  std::set<std::string> unfinished_;
};

/// Makes the node's cordon one that Maintenance lifts.
void adopt_cordon(const std::string& name, Client& api);

}  // namespace kcluster

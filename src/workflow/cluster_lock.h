#pragma once
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/event.h"
#include "workflow/api_servers.h"
#include "workflow/lock_lease.h"

namespace kcluster {

struct ClusterLockPlan {
  std::string node, command;     ///< who holds the lock
  std::vector<Endpoint> access;  ///< API servers as the administrator reaches them
  Seconds lifetime{60};          ///< how long the others wait at most after its holder crashed
  Millis patience = std::chrono::minutes(30);
  Millis away{30000};  ///< how long no API server may respond before the work goes on unlocked
  /// Why this node's control plane is not healthy yet; nullopt: it is.
  Missing unhealthy = [] { return std::nullopt; };
  std::string lease = kRestartLease;  ///< another one makes them take turns at something else
};

/// "kcluster certs renew has been restarting the control plane of cp-2 since 14:02:11 UTC"
std::string words_of(const LockHolder& holder, Time now);

/// Makes control planes stop their etcd members and API servers one at a time, even if a command
/// runs on all of them at once. A cluster with one control plane needs no lock.
class ClusterLock {
 public:
  ClusterLock(ClusterLockPlan plan, const Dial& dial, const Clock& clock, Tell tell);
  /// Releases the lock at once, as after a failure.
  ~ClusterLock();
  ClusterLock(const ClusterLock&) = delete;
  ClusterLock& operator=(const ClusterLock&) = delete;

  /// Waits for the lock and keeps renewing it, also while this node's own API server is down. If
  /// the API cannot be reached, it warns and returns without the lock. Calling it again only opens
  /// new connections.
  void acquire();
  /// Waits until this node's control plane is healthy, then releases the lock.
  void release();
  /// Whether acquire() found that this is the only control plane.
  bool alone() const { return alone_; }

 private:
  enum class Outcome { acquired, alone, unreachable };
  Outcome await_lock();
  std::optional<std::string> try_once(Outcome& outcome);
  void keep_renewing();
  void release_now();

  ClusterLockPlan plan_;
  const Clock& clock_;
  Tell tell_;
  ApiServers servers_;
  LockLease lease_;
  bool several_ = false;  ///< more than one control plane was seen
  bool alone_ = false;
  bool held_ = false;
  std::jthread renewing_;
};

}  // namespace kcluster

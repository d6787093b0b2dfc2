#pragma once
#include <optional>
#include <string>

#include "host/clock.h"
#include "http/http.h"

namespace kcluster {

/// Who restarts a control plane now.
struct LockHolder {
  std::string node, command;  ///< "cp-2", "kcluster certs renew"
  Time since{};               ///< by that node's clock
};

inline constexpr const char* kRestartLease = "kcluster-control-plane";

/// A Lease in kube-system, which is there only while somebody has it. It is
/// somebody's as long as it is seen to change: clocks of different nodes are never compared.
class LockLease {
 public:
  /// `lifetime`: without a change for so long its holder counts as dead.
  LockLease(LockHolder own, Seconds lifetime, const Clock& clock, std::string name = kRestartLease)
      : name_(std::move(name)), own_(std::move(own)), lifetime_(lifetime), clock_(clock) {}

  /// nullopt: it is ours now. Else who has it. One that this very node left is taken over at once.
  std::optional<LockHolder> take(Http& api);
  /// Shows that we live. False: another one has taken it over.
  bool renew(Http& api) const;
  /// Deletes it, unless another one has taken it over.
  void release(Http& api) const;
  /// The API server was away: that nothing changed meanwhile says nothing about the holder.
  void look_anew() { seen_.clear(); }

 private:
  bool is_dead(const std::string& version, Seconds theirs);

  std::string name_;
  LockHolder own_;
  Seconds lifetime_;
  const Clock& clock_;
  std::string seen_;  ///< resourceVersion
  Time looked_{};
  Millis unchanged_{0};
};

}  // namespace kcluster

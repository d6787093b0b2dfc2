#pragma once
#include <span>
#include <string_view>

#include "host/clock.h"

namespace kcluster {

/// When a command takes the node lock, and how long it waits for it.
struct NodeLockPolicy {
  std::string_view command;  ///< "certs renew", with its subcommands; "": every other command
  Millis patience{};         ///< 0: it does not wait
  /// first_change: the runner takes the lock before the first change at the latest. itself: the
  /// command needs no lock, or takes it only where it does.
  enum class By { first_change, itself } by = By::first_change;
  /// False for what timers and users may do beside a command with -f.
  bool waits_for_fleet = by == By::first_change;
};

/// The default, then its exceptions. A new command needs no row.
std::span<const NodeLockPolicy> node_lock_policies();
/// For a command such as "kcluster certs renew".
const NodeLockPolicy& node_lock_policy(std::string_view command);

/// The directories that may only be changed with the node lock.
std::span<const std::string_view> node_folders();

}  // namespace kcluster

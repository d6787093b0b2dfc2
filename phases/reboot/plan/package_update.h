#pragma once
#include <map>
#include <string>
#include <vector>

#include "plan/machines/survey.h"

namespace kcluster {

struct PackageChange {
  std::string name, from, to;  ///< `from` is empty for a new package
  auto operator<=>(const PackageChange&) const = default;
};

/// What update-packages.sh has to do on one machine.
struct PackageUpdate {
  enum class State { none, prepared, installing, reverting };

  State state = State::none;
  std::vector<PackageChange> changes = {};
  std::vector<PackageChange> kept = {};  ///< are offered, but held or of another minor version

  bool has_begun() const { return state == State::installing || state == State::reverting; }
  /// Whether running programs would keep the old version of one of them.
  bool needs_reboot() const;
  /// "NAME=VERSION" for each change.
  std::vector<std::string> versions() const;
  /// "runc 1.1.5 -> 1.1.6, jq 1.6 (new)"
  std::string text() const;
};

using PackageUpdates = std::map<std::string, PackageUpdate>;  ///< by machine

/// From the output of `update-packages.sh list`. Throws Error.
PackageUpdate parse_package_update(const std::string& output);

/// Archives change by the minute, and mirrors lag. So for each system, the first of these machines
/// that has a package decides its version. Returns "NAME=VERSION" for those that would differ.
std::map<std::string, std::vector<std::string>> versions_to_follow(
    const std::vector<const SeenMachine*>& order, const PackageUpdates& updates);

}  // namespace kcluster

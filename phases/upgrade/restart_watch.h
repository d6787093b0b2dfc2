#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "machines/executor/fleet.h"

namespace kcluster {

/// Names the containers that do not outlast a step of an upgrade without drains. One may also have
/// ended by itself. A machine that does not respond fails no step, and gets a warning of its own.
class RestartWatch {
 public:
  /// Notes what runs now.
  RestartWatch(const std::vector<std::string>& machines, Fleet& fleet);

  /// `step`: "the kubelet's upgrade". `expected`: the names of the containers in kube-system that
  /// the step itself replaces.
  void warn(const std::string& step, const std::set<std::string>& expected) const;

 private:
  std::vector<std::string> machines_;
  Fleet& fleet_;
  /// By machine, and then by ID: "NAMESPACE/POD/CONTAINER".
  std::map<std::string, std::map<std::string, std::string>> before_;
};

}  // namespace kcluster

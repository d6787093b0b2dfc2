#pragma once
#include <string>
#include <vector>

#include "config/join.h"
#include "plan/reconfigure/settings.h"
#include "ports/ports.h"

namespace kcluster {

/// A setting that this control plane does not have as it is stored.
struct StaleSetting {
  SettingChange change;       ///< from the stored value to this node's
  std::string why_not_taken;  ///< "": the whole cluster runs with this node's value
};

struct RunningSettings {
  /// The stored settings, with every value in which all nodes differ from them alike. It is the
  /// same on each control plane. The version and the endpoint are the stored ones.
  Json settings;
  std::vector<StaleSetting> stale = {};
  std::string version = {};  ///< of all API servers; "": they differ
};

/// On a control plane. It reads its own files, and asks the API how other nodes run only where
/// those files differ from `stored`. A node that does not respond has no say.
RunningSettings observe_running_settings(const Json& stored, const JoinConfiguration& member,
                                         const Ports& ports);

}  // namespace kcluster

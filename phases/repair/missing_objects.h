#pragma once
#include <set>
#include <string>
#include <vector>

#include "node/restart_components.h"
#include "ports/ports.h"

namespace kcluster {

struct MissingObjects {
  std::vector<std::string> titles;
  std::set<std::string> restarts;  ///< the static pods and add-ons that have to notice the new ones
};

/// The objects that `init` created and that are gone, as this control plane's strongest
/// administrator sees them. Throws Error.
MissingObjects find_missing_objects(const Ports& ports);

/// Creates them, and restarts what has to notice. It replaces none of an add-on's objects.
void recreate_missing_objects(const RestartAccess& access, Ports& ports);

/// As `kubectl rollout restart`, for "coredns" or "kube-proxy", and waits for the new pods.
void restart_addon(const std::string& addon, Millis timeout, const Ports& ports);

}  // namespace kcluster

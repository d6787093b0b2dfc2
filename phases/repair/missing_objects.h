#pragma once
#include <string>
#include <vector>

#include "ports/ports.h"

namespace kcluster {

/// The titles of the objects that `init` created and that are gone, as this control plane's
/// strongest administrator sees them. Throws Error.
std::vector<std::string> missing_object_titles(const Ports& ports);

/// Creates them, and restarts what has to notice. It replaces none of an add-on's objects.
void recreate_missing_objects(Ports& ports);

/// As `kubectl rollout restart`, for "coredns" or "kube-proxy", and waits for the new pods.
void restart_addon(const std::string& addon, Millis timeout, const Ports& ports);

}  // namespace kcluster

#pragma once
#include <string>

#include "base/secret.h"
#include "ports/ports.h"

namespace kcluster {

/// Gives this node's kubelet that client certificate and key, both PEM, and restarts it. Throws
/// Error, with nothing changed, if the kubelet could not use them.
void replace_kubelet_certificate(const std::string& chain, const Secret& key, Ports& ports);

}  // namespace kcluster

#pragma once
#include <string>

#include "phases/certs/renew_node.h"

namespace kcluster {

/// Installs the timer that repeats the request. Throws Error for a name that no certificate has.
void install_renewal_timer(const RenewRequest& request, const std::string& schedule, Ports& ports);

}  // namespace kcluster

#pragma once
#include <string>

#include "host/clock.h"
#include "host/files.h"

namespace kcluster {

/// Signs a PEM request for a client certificate with this control plane's CA, for no longer than
/// that is valid. "": the CA's key is kept elsewhere.
std::string sign_personal_certificate(const std::string& request, Seconds lifetime,
                                      const Files& files, Time now);

}  // namespace kcluster

#pragma once
#include <string>

namespace kcluster {

/// Whether one entry of NO_PROXY covers the host, as Kubernetes' programs read it; both in lower
/// case.
bool matches_no_proxy(const std::string& entry, const std::string& host);

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

/// An unhealthy Kubernetes component lists its checks in the body of /readyz, /livez and /healthz.
namespace kcluster {

/// The names in lines such as "[-]etcd failed: reason withheld".
std::vector<std::string> failing_checks(const std::string& body);

/// ", failing checks: etcd, informer-sync", to follow the status code; "" if the body names none.
std::string failing_checks_suffix(const std::string& body);

}  // namespace kcluster

#include "status/cluster_faults.h"

#include <fmt/format.h>
#include <map>

#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"

namespace kcluster {

std::vector<Finding> shared_addresses(const std::vector<NodeStatus>& nodes) {
  std::map<std::string, std::vector<std::string>> by_address;
  for (const auto& node : nodes)
    if (node.ready && !node.address.empty()) by_address[node.address].push_back(node.name);
  std::vector<Finding> faults;
  for (const auto& [address, names] : by_address)
    if (names.size() > 1)
      faults.push_back(
          {Finding::Weight::error, "address", "",
           fmt::format("{} are all registered with the address {}, so logs, exec and pod traffic "
                       "go to the wrong machine",
                       join(names, ", "), address),
           "on each of them, with the address at which the others reach it: `kcluster "
           "reconfigure address ADDRESS`"});
  return faults;
}

std::vector<Finding> unavailable_apis(const Client& api) {
  std::vector<Finding> faults;
  for (const auto& each : api.list("/apis/apiregistration.k8s.io/v1/apiservices")) {
    const auto* available = of_type(list_in(each, "/status/conditions"), "Available");
    if (!available || string_in(*available, "/status") == "True") continue;
    const auto name = string_in(each, "/metadata/name");
    faults.push_back(
        {Finding::Weight::error, "aggregated API", "",
         fmt::format("the aggregated API {} is not available: {}", name,
                     string_in(*available, "/message")),
         fmt::format("restore the pods of the Service {}/{}; if they were removed for good: "
                     "`kubectl delete apiservice {}`",
                     string_in(each, "/spec/service/namespace"),
                     string_in(each, "/spec/service/name"), shell_quoted(name))});
  }
  return faults;
}

}  // namespace kcluster

#include "phases/init/wait_leaders.h"

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/control_plane.h"
#include "node/leader_lease.h"
#include "node/wait_doctor.h"

namespace kcluster {
namespace {

// a Lease is renewed every 2 s, and given up after 10 s in which that did not work
constexpr Seconds kFirstTerm{2}, kAfterLoss{10};

std::optional<std::string> not_leading(const std::string& name, const std::string& path,
                                       const Client& api) {
  const auto lease = api.get(path).value_or(Json());
  const auto since = parse_time(string_in(lease, "/spec/acquireTime"));
  const auto renewed = parse_time(string_in(lease, "/spec/renewTime"));
  if (string_in(lease, "/spec/holderIdentity").empty() || !since || !renewed)
    return name + " is not the leader yet";
  const auto& changes = value_in(lease, "/spec/leaseTransitions");
  const bool lost_before = changes.is_number_integer() && changes.get<int>() > 0;
  if (*renewed - *since >= (lost_before ? kAfterLoss : kFirstTerm)) return std::nullopt;
  return name + " has only just become the leader";
}

}  // namespace

void wait_leaders(const WaitPlan& plan, const Client& api, const ReadPorts& ports) {
  for (const std::string name : kElectedComponents)
    if (const auto path = leader_lease_path(name, ports.files); !path.empty())
      await_explained(
          name + " to lead", plan.components_limit, [&] { return not_leading(name, path, api); },
          name, ports);
}

}  // namespace kcluster

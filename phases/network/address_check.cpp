#include "phases/network/address_check.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kube/pause_pod.h"
#include "kube/refusal.h"
#include "kubernetes/readiness.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

constexpr const char* kCheckPod = "kcluster-network-check";

class AddressCheck {
 public:
  AddressCheck(const PodNetworkPlan& plan, Client& api)
      : api_(api),
        pod_(pause_pod(kCheckPod, plan.node, plan.image,
                       std::chrono::ceil<Seconds>(plan.limit) + Seconds(1))),
        path_(api.path_of(pod_)),
        ranges_(declared_ranges(plan.manifests)) {
    // further pools may have been added to a running cluster
    if (const auto subnets = parse_cidrs(plan.pod_subnet); subnets && !ranges_.empty())
      ranges_.insert(ranges_.end(), subnets->begin(), subnets->end());
  }

  void remove_pod() { api_.remove(path_); }

  std::optional<std::string> missing() {
    const auto live = api_.get(path_);
    if (!live) return create_pod();
    const auto address = parse_ip(string_in(*live, "/status/podIP"));
    if (!address)
      return foreign_.empty() ? last_warning(*live, api_).value_or("it has none yet") : foreign_;
    if (is_from_this_network(*address)) return std::nullopt;
    foreign_ = "it got " + address->text() + " from another network's file in /etc/cni/net.d";
    remove_pod();
    return foreign_;
  }

 private:
  /// In a new cluster the namespace's service account may not exist yet.
  std::string create_pod() {
    try {
      api_.create_or_keep(pod_);
    } catch (const Refusal& refusal) {
      return refusal.what();
    }
    return foreign_.empty() ? "it has none yet" : foreign_;
  }

  bool is_from_this_network(const Ip& address) const {
    const auto comparable = [&](const Cidr& each) { return each.network.family == address.family; };
    return std::ranges::none_of(ranges_, comparable) ||
           std::ranges::any_of(ranges_, [&](const Cidr& each) { return each.contains(address); });
  }

  Client& api_;
  Json pod_;
  std::string path_, foreign_;
  std::vector<Cidr> ranges_;
};

/// A container without a readiness probe counts as ready in the moment before it crashes.
bool has_only_just_started(const Json& pod, Time now) {
  constexpr Seconds kStable{4};
  const auto& containers = list_in(pod, "/status/containerStatuses");
  return std::any_of(containers.begin(), containers.end(), [&](const Json& container) {
    const auto started = parse_time(string_in(container, "/state/running/startedAt"));
    return started && now >= *started && now - *started < kStable;
  });
}

std::optional<std::string> unready_agent(const std::string& node, const Client& api, Time now) {
  for (const auto& pod : api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node))
    if (is_network_agent(pod) && value_in(pod, "/metadata/deletionTimestamp").is_null() &&
        (!readiness(pod).ready || has_only_just_started(pod, now)))
      return fmt::format("the pod {}/{} is not ready", string_in(pod, "/metadata/namespace"),
                         string_in(pod, "/metadata/name"));
  return std::nullopt;
}

}  // namespace

void await_pod_address(const PodNetworkPlan& plan, Client& api, const Clock& clock) {
  AddressCheck check(plan, api);
  check.remove_pod();  // that of an interrupted run proves nothing
  try {
    clock.await("a pod on " + plan.node + " to get an address",
                std::chrono::duration_cast<Millis>(plan.limit), [&] { return check.missing(); });
  } catch (const Error&) {
    attempt([&] { check.remove_pod(); });
    throw;
  }
  check.remove_pod();
  clock.await("the pod network to be ready on " + plan.node,
              std::chrono::duration_cast<Millis>(plan.limit),
              [&] { return unready_agent(plan.node, api, clock.now()); });
}

}  // namespace kcluster

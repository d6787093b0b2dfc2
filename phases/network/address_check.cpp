#include "phases/network/address_check.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/pause_pod.h"
#include "kube/refusal.h"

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

}  // namespace

void await_pod_address(const PodNetworkPlan& plan, Client& api, const Clock& clock) {
  AddressCheck check(plan, api);
  check.remove_pod();  // that of an interrupted run proves nothing
  try {
    clock.await("a pod on " + plan.node + " to get an address",
                std::chrono::duration_cast<Millis>(plan.limit), [&] { return check.missing(); });
  } catch (const Error&) {
    attempt([&] { return check.remove_pod(), true; });
    throw;
  }
  check.remove_pod();
}

}  // namespace kcluster

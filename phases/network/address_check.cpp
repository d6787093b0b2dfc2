#include "phases/network/address_check.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/refusal.h"
#include "kubernetes/names.h"

namespace kcluster {
namespace {

constexpr const char* kCheckPod = "kcluster-network-check";

/// It suits the restricted Pod Security level. After an interruption its deadline ends it, so that
/// it blocks no drain.
Json check_pod(const PodNetworkPlan& plan) {
  constexpr int kNobody = 65535;
  const Json security{{"runAsNonRoot", true},
                      {"runAsUser", kNobody},
                      {"allowPrivilegeEscalation", false},
                      {"capabilities", {{"drop", {"ALL"}}}},
                      {"seccompProfile", {{"type", "RuntimeDefault"}}}};
  const Json container{{"name", "pause"}, {"image", plan.image}, {"securityContext", security}};
  return {{"apiVersion", "v1"},
          {"kind", "Pod"},
          {"metadata", {{"name", kCheckPod}, {"namespace", names::kube_system}}},
          {"spec",
           {{"nodeName", plan.node},
            {"tolerations", Json::array({{{"operator", "Exists"}}})},
            {"automountServiceAccountToken", false},
            {"terminationGracePeriodSeconds", 0},
            {"activeDeadlineSeconds", std::chrono::ceil<Seconds>(plan.limit).count() + 1},
            {"containers", Json::array({container})}}}};
}

/// What the kubelet last said of the pod.
std::string last_warning(const Json& pod, const Client& api) {
  const auto events = api.get(std::string("/api/v1/namespaces/") + names::kube_system +
                              "/events?fieldSelector=type%3DWarning,involvedObject.uid%3D" +
                              string_in(pod, "/metadata/uid"))
                          .value_or(Json());
  std::string newest, message = "it has none yet";
  for (const auto& event : list_in(events, "/items"))
    if (const auto time = string_in(event, "/lastTimestamp"); time >= newest) {
      newest = time;
      message = string_in(event, "/message");
    }
  return message;
}

class AddressCheck {
 public:
  AddressCheck(const PodNetworkPlan& plan, Client& api)
      : api_(api),
        pod_(check_pod(plan)),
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
    if (!address) return foreign_.empty() ? last_warning(*live, api_) : foreign_;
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

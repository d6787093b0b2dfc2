#include "phases/check/excuses.h"

#include <algorithm>

#include "base/json_in.h"
#include "workloads/pods.h"

namespace kcluster {
namespace {

bool contains_value(const Json& list, const Json& value) {
  return std::find(list.begin(), list.end(), value) != list.end();
}

constexpr const char* kAdmitTestPods =
    R"(to let the test pods through: `echo '{"apiVersion": "networking.k8s.io/v1", )"
    R"("kind": "NetworkPolicy", "metadata": {"name": "kcluster-check"}, "spec": {"podSelector": )"
    R"({"matchExpressions": [{"key": "kcluster.dev/check", "operator": "Exists"}]}, )"
    R"("ingress": [{}], "egress": [{}]}}' | kubectl -n kube-system apply -f -`)";

}  // namespace

std::string why_test_pod_is_not_run(const Json& pod) {
  const auto reason = string_in(pod, "/status/reason");
  if (reason.starts_with("OutOf") || reason == "Evicted") return string_in(pod, "/status/message");
  const auto waiting = string_in(pod, "/status/containerStatuses/0/state/waiting/reason");
  if (string_in(pod, "/spec/containers/0/imagePullPolicy") == "Always" &&
      (waiting == "ErrImagePull" || waiting == "ImagePullBackOff"))
    return "a policy such as AlwaysPullImages makes it pull its image, which fails";
  return {};
}

/// A new cluster refuses pods until it has made its service accounts.
bool is_denied_by_policy(const std::string& refusal) {
  const auto says = [&](const char* words) { return refusal.find(words) != std::string::npos; };
  return !says("service account") && !says("failed calling webhook") &&
         (says("forbidden") || says("denied"));
}

std::optional<Finding> isolating_policy(const Json& labels, const Client& api) {
  auto policies = api.list("/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies");
  std::erase_if(policies, [&](const Json& each) {
    return !selects(value_in(each, "/spec/podSelector"), labels);
  });
  for (const auto& [type, rules] :
       {std::pair{"Ingress", "/spec/ingress"}, {"Egress", "/spec/egress"}}) {
    const auto isolating = std::ranges::find_if(policies, [direction = type](const Json& each) {
      return contains_value(list_in(each, "/spec/policyTypes"), direction);
    });
    const bool admitted = std::ranges::any_of(policies, [pointer = rules](const Json& each) {
      return contains_value(list_in(each, pointer), Json::object());
    });
    if (isolating != policies.end() && !admitted)
      return Finding{Finding::Weight::warning, "not checked", "",
                     "the network could not be checked: the NetworkPolicy kube-system/" +
                         string_in(*isolating, "/metadata/name") + " isolates the test pods",
                     kAdmitTestPods};
  }
  return std::nullopt;
}

bool may_be_allowed_otherwise(const Json& labels, const Client& api) {
  // Beside the first group, the second is an aggregated API, which may be down.
  const std::string calico = api.knows("crd.projectcalico.org/v1", "GlobalNetworkPolicy")
                                 ? "/apis/crd.projectcalico.org/v1"
                                 : "/apis/projectcalico.org/v3";
  for (const auto* path : {"/globalnetworkpolicies", "/namespaces/kube-system/networkpolicies"})
    if (!api.list(calico + path).empty()) return true;
  for (const auto* path : {"/apis/cilium.io/v2/ciliumclusterwidenetworkpolicies",
                           "/apis/cilium.io/v2/namespaces/kube-system/ciliumnetworkpolicies",
                           "/apis/policy.networking.k8s.io/v1alpha1/adminnetworkpolicies",
                           "/apis/policy.networking.k8s.io/v1alpha2/clusternetworkpolicies"})
    if (!api.list(path).empty()) return true;
  return std::ranges::any_of(
      api.list("/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies"),
      [&](const Json& each) { return selects(value_in(each, "/spec/podSelector"), labels); });
}

}  // namespace kcluster

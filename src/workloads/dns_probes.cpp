#include "workloads/dns_probes.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

constexpr const char* kSystemPods = "/api/v1/namespaces/kube-system/pods";
constexpr const char* kProbeAnnotation = "kcluster/readiness-probe";

bool is_awaiting_probe(const Json& pod) {
  return string_in(pod, "/status/phase") == "Running" && !readiness(pod).ready &&
         value_in(pod, "/metadata/deletionTimestamp").is_null();
}

}  // namespace

std::vector<Json> dns_pod_objects(const Client& api) {
  return api.list(std::string(kSystemPods) + "?labelSelector=k8s-app%3Dkube-dns");
}

void DnsProbes::hasten() {
  constexpr Millis kBetweenProbes{250};
  if (clock_.now() < next_) return;
  next_ = clock_.now() + kBetweenProbes;
  attempt([&] {
    for (const auto& pod : dns_pod_objects(api_))
      if (is_awaiting_probe(pod))
        annotate(*annotated_.insert(string_in(pod, "/metadata/name")).first,
                 std::to_string(++round_));
  });
}

void DnsProbes::annotate(const std::string& pod, const Json& value) {
  attempt([&] {
    return api_.change(std::string(kSystemPods) + "/" + pod, [&](Json& live) {
      live["metadata"]["annotations"].merge_patch({{kProbeAnnotation, value}});
    });
  });
}

void DnsProbes::end() {
  for (const auto& pod : annotated_) annotate(pod, nullptr);
}

}  // namespace kcluster

#include "phases/network/first_dns.h"

#include <algorithm>

#include "base/json_in.h"
#include "host/await.h"
#include "kubernetes/readiness.h"
#include "workloads/dns_probes.h"

namespace kcluster {
namespace {

using Reason = std::optional<std::string>;

}  // namespace

void let_proxy_start_first(const Client& api, const Dial& dial, const Clock& clock) {
  bool running = false;
  try_await(clock, "kube-proxy", Seconds(15), [&] {
    const auto proxy = api.get("/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy");
    running = proxy && value_in(*proxy, "/status/numberReady") > 0;
    return running || !proxy ? Reason() : "its pod is not running yet";
  });
  if (!running) return;
  // Briefly, because healthzBindAddress may be another one.
  try_await(clock, "kube-proxy", Seconds(3), [&] {
    const auto health = dial({.url = "http://127.0.0.1:10256"})->get("/healthz");
    const auto synced = string_in(parse_json(health.body), "/lastUpdated");
    return synced.starts_with("0001-") ? "it has not written its rules yet" : Reason();
  });
}

void hasten_dns(Client& api, const Clock& clock) {
  DnsProbes probes(api, clock);
  try_await(clock, "CoreDNS", Seconds(8), [&]() -> Reason {
    const auto pods = dns_pod_objects(api);
    if (pods.empty() || std::ranges::any_of(pods, [](auto& pod) { return readiness(pod).ready; }))
      return std::nullopt;
    probes.hasten();
    return "none of its pods is ready yet";
  });
  probes.end();
}

}  // namespace kcluster

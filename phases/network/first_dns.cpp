#include "phases/network/first_dns.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/await.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

using Reason = std::optional<std::string>;

constexpr const char* kDnsPods = "/api/v1/namespaces/kube-system/pods";
constexpr const char* kProbeAnnotation = "kcluster/readiness-probe";

/// A null value removes the annotation.
void annotate(const std::string& pod, const Json& value, Client& api) {
  attempt([&] {
    return api.change(std::string(kDnsPods) + "/" + pod, [&](Json& live) {
      live["metadata"]["annotations"].merge_patch({{kProbeAnnotation, value}});
    });
  });
}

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
  constexpr Millis kBetweenProbes{250};
  std::set<std::string> annotated;
  int round = 0;
  Time next{};
  try_await(clock, "CoreDNS", Seconds(8), [&]() -> Reason {
    const auto pods = api.list(std::string(kDnsPods) + "?labelSelector=k8s-app%3Dkube-dns");
    if (pods.empty() || std::ranges::any_of(pods, [](auto& pod) { return readiness(pod).ready; }))
      return std::nullopt;
    if (const auto now = clock.now(); now >= next) {
      next = now + kBetweenProbes;
      for (const auto& pod : pods)
        if (string_in(pod, "/status/phase") == "Running")
          annotate(*annotated.insert(string_in(pod, "/metadata/name")).first,
                   std::to_string(++round), api);
    }
    return "none of its pods is ready yet";
  });
  for (const auto& pod : annotated) annotate(pod, nullptr, api);
}

}  // namespace kcluster

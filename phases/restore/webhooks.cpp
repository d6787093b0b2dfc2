#include "phases/restore/webhooks.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "config/syntax.h"
#include "host/await.h"
#include "kube/suspended_webhooks.h"
#include "kube/webhooks.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

constexpr Millis kWebhookStart = std::chrono::minutes(2);

// The webhook is called if this is true.
constexpr const char* kNotClusterRequest =
    "!(request.userInfo.username in ['system:kube-controller-manager', 'system:kube-scheduler'] || "
    "request.userInfo.groups.exists(group, group in ['system:nodes', 'system:bootstrappers', "
    "'system:masters', 'kubeadm:cluster-admins', 'system:serviceaccounts:kube-system', "
    "'system:serviceaccounts:tigera-operator', 'system:serviceaccounts:calico-system'])) || "
    "(request.operation == 'CREATE' && request.kind.kind == 'Pod' && "
    "!(request.namespace in ['kube-system', '{}']) && "
    "!(has(object.spec.hostNetwork) && object.spec.hostNetwork))";

void resume_webhook(Json& webhook) {
  if (std::ranges::none_of(list_in(webhook, "/matchConditions"), is_suspension)) return;
  auto& conditions = webhook["matchConditions"];
  conditions.erase(std::find_if(conditions.begin(), conditions.end(), is_suspension));
}

void suspend_webhook(SuspendedFor scope, Json& webhook) {
  resume_webhook(webhook);  // the backup may have been taken during another restore
  const auto space = string_in(webhook, "/clientConfig/service/namespace");
  const bool all = scope == SuspendedFor::all_requests;
  if (!all && (!is_dns_label(space) || string_in(webhook, "/failurePolicy") != "Fail")) return;
  webhook["matchConditions"].push_back(
      {{"name", kSuspension},
       {"expression", all ? std::string("false") : fmt::format(kNotClusterRequest, space)}});
}

void change_webhooks(Client& api, const std::function<void(Json& webhook)>& change) {
  for_each_webhook_configuration(api, [&](const std::string& path, const Json&) {
    api.change(path, [&](Json& configuration) {
      if (!configuration.contains("webhooks")) return;
      for (auto& webhook : configuration["webhooks"]) change(webhook);
    });
  });
}

/// The node controller removes it some seconds after the node is ready. If a webhook refused that,
/// the node's pods would be evicted.
std::optional<std::string> stale_taint(const Client& api) {
  for (const auto& node : api.list("/api/v1/nodes"))
    for (const auto& taint : list_in(node, "/spec/taints"))
      if (const auto key = string_in(taint, "/key");
          readiness(node).ready &&
          (key == "node.kubernetes.io/not-ready" || key == "node.kubernetes.io/unreachable"))
        return string_in(node, "/metadata/name") + " is ready and still has the taint " + key;
  return std::nullopt;
}

}  // namespace

void suspend_webhooks(SuspendedFor scope, Client& api, const Tell& sink) {
  change_webhooks(api, [scope](Json& webhook) { suspend_webhook(scope, webhook); });
  if (const auto names = suspended_webhooks(api); !names.empty())
    tell(sink, {Event::Kind::did, join(names, ", "), "suspended the webhooks of"});
}

void resume_webhooks(Client& api, const Clock& clock, const Tell& sink) {
  const auto missing = [&]() -> std::optional<std::string> {
    const auto dead = dead_webhooks(api);
    return dead.empty() ? stale_taint(api) : std::optional(dead.front().what());
  };
  const auto why = try_await(clock, "the webhooks' pods and their nodes", kWebhookStart, missing);
  change_webhooks(api, resume_webhook);
  if (why) tell(sink, {Event::Kind::warning, "", "the webhooks are in force again, but: " + *why});
}

}  // namespace kcluster

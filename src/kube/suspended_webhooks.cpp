#include "kube/suspended_webhooks.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/json_in.h"

namespace kcluster {

bool is_suspension(const Json& condition) { return string_in(condition, "/name") == kSuspension; }

void for_each_webhook_configuration(
    const Client& api, const std::function<void(const std::string& path, const Json&)>& visit) {
  for (const auto* kind : {"mutating", "validating"}) {
    const auto list =
        fmt::format("/apis/admissionregistration.k8s.io/v1/{}webhookconfigurations", kind);
    for (const auto& each : api.list(list))
      visit(list + "/" + string_in(each, "/metadata/name"), each);
  }
}

std::vector<std::string> suspended_webhooks(const Client& api) {
  std::set<std::string> names;
  for_each_webhook_configuration(api, [&](const std::string&, const Json& configuration) {
    for (const auto& webhook : list_in(configuration, "/webhooks"))
      if (std::ranges::any_of(list_in(webhook, "/matchConditions"), is_suspension))
        names.insert(string_in(configuration, "/metadata/name"));
  });
  return {names.begin(), names.end()};
}

}  // namespace kcluster

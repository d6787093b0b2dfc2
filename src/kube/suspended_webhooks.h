#pragma once
#include <functional>
#include <string>
#include <vector>

#include "kube/client.h"

namespace kcluster {

/// The name of the match condition with which a restore suspends a webhook.
inline constexpr const char* kSuspension = "kcluster.dev/restore";

bool is_suspension(const Json& condition);

void for_each_webhook_configuration(
    const Client& api, const std::function<void(const std::string& path, const Json&)>& visit);

/// The names of the configurations with a suspended webhook.
std::vector<std::string> suspended_webhooks(const Client& api);

}  // namespace kcluster

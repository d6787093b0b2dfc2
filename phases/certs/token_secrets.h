#pragma once
#include "base/event.h"
#include "kube/client.h"

namespace kcluster {

// Secrets of the type kubernetes.io/service-account-token hold tokens that nobody renews. Each one
// that gets a new token is named in a warning.

void reissue_all_tokens(Client& api, const Tell& tell);

/// Only those that were signed with a key which the API server no longer has.
void reissue_tokens_of_retired_keys(Client& api, const Tell& tell);

}  // namespace kcluster

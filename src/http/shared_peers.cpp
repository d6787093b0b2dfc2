#include "http/shared_peers.h"

#include <algorithm>

namespace kcluster {
namespace {

using Held = std::shared_ptr<const Secret>;

bool equal(const Held& left, const Held& right) {
  if (!left || !right) return left == right;
  return left->reveal() == right->reveal();
}

/// Secrets count by their value. The rest is left to ==, so that no field can be forgotten.
bool equal(Endpoint left, const Endpoint& right) {
  for (const auto secret : {&Endpoint::client_key, &Endpoint::token, &Endpoint::proxy})
    if (equal(left.*secret, right.*secret)) left.*secret = right.*secret;
  return left == right;
}

}  // namespace

std::shared_ptr<Http> SharedPeers::peer(const Endpoint& endpoint) {
  const std::scoped_lock hold(lock_);
  const auto found = std::find_if(known_.begin(), known_.end(), [&](const Known& each) {
    return equal(each.endpoint, endpoint);
  });
  if (found != known_.end()) return found->http;
  return known_.emplace_back(Known{endpoint, make_(endpoint)}).http;
}

}  // namespace kcluster

#pragma once
#include <functional>
#include <string>

#include "base/error.h"

namespace kcluster {

/// The API server may accept a change that an admission webhook or a controller undoes at once.
/// `change` reads first, and returns whether it had anything to change. It is called until it has
/// not, which shows that the cluster has kept it. Throws Error if that does not happen soon.
inline void repeat_until_unchanged(const std::string& what, const std::function<bool()>& change) {
  constexpr int kMostCalls = 3;
  for (int call = 0; call < kMostCalls; ++call)
    if (!change()) return;
  throw Error(
      "the cluster does not keep " + what,
      "check which admission webhook or controller undoes it, then run the same command again");
}

}  // namespace kcluster

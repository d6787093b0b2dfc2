#pragma once
#include "base/error.h"

namespace kcluster {

/// The remedy of a wait that has timed out, unless its last reason came with one.
inline constexpr const char* kTimeoutRemedy =
    "run the same command again; if it still times out, run `kcluster doctor` on the affected node";

/// Whether a caller that knows more about the failure should supply the remedy.
inline bool lacks_specific_remedy(const Error& error) {
  return error.remedy.empty() || error.remedy == kTimeoutRemedy;
}

}  // namespace kcluster

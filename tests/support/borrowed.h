#pragma once
#include <memory>

namespace kcluster {

/// An opener for a port that always gives a test's own object, which has to outlive it.
template <class Port>
auto borrowed(Port& port) {
  return [&port](const auto&) { return std::shared_ptr<Port>(std::shared_ptr<void>(), &port); };
}

}  // namespace kcluster

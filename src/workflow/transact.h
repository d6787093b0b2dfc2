#pragma once
#include <exception>
#include <functional>

namespace kcluster {

/// Runs `work`. If it fails, runs `undo` and rethrows; a failure of `undo` replaces the first one.
inline void transact(const std::function<void()>& work, const std::function<void()>& undo) {
  try {
    return work();
  } catch (const std::exception&) {
    const auto why = std::current_exception();
    undo();
    std::rethrow_exception(why);
  }
}

}  // namespace kcluster

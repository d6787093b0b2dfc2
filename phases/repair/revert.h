#pragma once
#include <functional>
#include <string>
#include <vector>

#include "workflow/runner.h"

namespace kcluster {

struct RevertOptions {
  /// "PATH", or "PATH:LINE" for one difference; empty: what `doctor` blames.
  std::vector<std::string> targets;
  bool missing_objects = false;
  Millis timeout{};
};

/// `kcluster config revert`. It calls `show` with the differences and the restarts before it
/// changes anything. For a file it needs no API server. Throws Error if the node is not healthy
/// afterwards.
void revert_changes(const RevertOptions& options, const std::function<void(const Result&)>& show,
                    Runner& runner);

}  // namespace kcluster

#pragma once
#include <string>
#include <utility>

#include "phases/catalog/catalog.h"
#include "workflow/runner.h"

namespace kcluster {

/// The real runner with all of the node's journals, over a test's ports.
inline Runner runner_over(Ports ports, std::string command) {
  return {{std::move(ports), feature_catalog()}, {.command = "kcluster " + std::move(command)}};
}

}  // namespace kcluster

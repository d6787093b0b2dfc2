#pragma once
#include <string>
#include <utility>

#include "phases/journals.h"
#include "workflow/runner.h"

namespace kcluster {

/// The real runner with all of the node's journals, over a test's ports.
inline Runner runner_over(Ports ports, std::string command) {
  return {{std::move(ports), node_journals()}, {.command = "kcluster " + std::move(command)}};
}

}  // namespace kcluster

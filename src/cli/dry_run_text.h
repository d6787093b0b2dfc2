#pragma once
#include <string>

#include "workflow/runner.h"

namespace kcluster {

/// What a dry run would have changed, with secrets masked; empty if it is not a dry run.
std::string would_change(const Runner& runner);

}  // namespace kcluster

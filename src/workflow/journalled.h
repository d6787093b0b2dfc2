#pragma once
#include <functional>

#include "workflow/journal.h"
#include "workflow/runner.h"

namespace kcluster {

/// Runs a whole init or join. The journal begins once the checks have passed, and ends after
/// `show_result`: if that is interrupted, a second run shows the same result.
void run_journalled(std::span<const Step> steps, Journal journal, Runner& runner,
                    const std::function<void()>& show_result);

}  // namespace kcluster

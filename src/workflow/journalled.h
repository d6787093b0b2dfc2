#pragma once
#include <functional>

#include "workflow/journal.h"
#include "workflow/runner.h"

namespace kcluster {

/// left_open: another command completes the work.
enum class JournalEnd { finished, left_open };

/// Runs a whole init or join. The journal begins once the checks have passed, and ends after
/// `show_result`: if that is interrupted, a second run shows the same result.
void run_journalled(std::span<const Step> steps, Journal journal, Runner& runner,
                    const std::function<void()>& show_result,
                    JournalEnd end = JournalEnd::finished);

}  // namespace kcluster

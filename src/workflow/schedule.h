#pragma once
#include <functional>
#include <span>
#include <stop_token>

#include "base/event.h"
#include "workflow/steps.h"

namespace kcluster {

struct StepHooks {
  /// Called on the caller's thread just before a step runs.
  std::function<void(const Step&)> before = [](const Step&) {};
  /// After a failure: makes the background steps give up, and calls `join`, which waits for them.
  std::function<void(const std::function<void()>& join)> cancel = [](const auto& join) { join(); };
};

/// Runs each step as soon as what it needs has ended (Phase::needs), and reports them in their
/// order: began, then ended or failed; or skipped. A stop is noticed between steps. An Error gains
/// "phase NAME", and a foreign exception becomes an Error. No step is running when it returns or
/// throws.
void run_steps(std::span<const Step> steps, const Tell& tell, std::stop_token stop,
               const StepHooks& hooks = {});

}  // namespace kcluster

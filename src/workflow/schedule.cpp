#include "workflow/schedule.h"

#include <algorithm>
#include <future>
#include <optional>

#include "base/error.h"
#include "base/text.h"

namespace kcluster {
namespace {

using Steady = std::chrono::steady_clock;

/// When a step ran.
struct Span {
  Steady::time_point from, to;
};

Span run_timed(const Step& step) {
  const auto from = Steady::now();
  try {
    step.run();
  } catch (Error& error) {
    error.during.push_back("phase " + step.name);
    throw;
  } catch (const std::exception& foreign) {
    Error error(foreign.what());
    error.during.push_back("phase " + step.name);
    throw error;
  }
  return {from, Steady::now()};
}

class Schedule {
 public:
  Schedule(std::span<const Step> steps, const Tell& sink, std::stop_token stop,
           const StepHooks& hooks)
      : steps_(steps), tell_(sink), stop_(std::move(stop)), hooks_(hooks), runs_(steps.size()) {}

  void run() {
    for (const auto& step : steps_)
      if (step.wanted && step.ahead && !stop_.stop_requested()) step.ahead();
    for (std::size_t turn = 0; turn < steps_.size(); ++turn) {
      // One pass is enough, because a step needs only earlier ones.
      for (auto later = turn + 1; later < steps_.size(); ++later)
        if (can_start_early(later)) start_early(later);
      take_turn(turn);
    }
  }

  void cancel_background_steps() {
    const auto is_running = [](const Run& run) { return run.background.valid(); };
    if (std::ranges::any_of(runs_, is_running)) hooks_.cancel([this] { runs_.clear(); });
  }

 private:
  struct Run {
    std::optional<Span> ended;
    std::future<Span> background;  ///< its destructor waits
  };

  bool can_start_early(std::size_t index) const {
    const auto& step = steps_[index];
    if (!step.wanted || step.needs.empty() || runs_[index].ended || runs_[index].background.valid())
      return false;
    for (const auto& need : split(step.needs, ' '))
      for (std::size_t i = 0; i < index; ++i)
        if (steps_[i].wanted && !runs_[i].ended && names_phase(need, steps_[i].name)) return false;
    return true;
  }

  void start_early(std::size_t index) {
    const auto& step = steps_[index];
    if (stop_.stop_requested()) throw Interrupted();
    hooks_.before(step);
    if (step.background)
      runs_[index].background = std::async(std::launch::async, run_timed, std::cref(step));
    else
      finish(index, [&] { report(Event::Kind::began, step); });
  }

  void take_turn(std::size_t index) {
    const auto& step = steps_[index];
    auto& run = runs_[index];
    if (stop_.stop_requested()) throw Interrupted();
    if (!step.wanted) return report(Event::Kind::skipped, step);
    if (!run.ended && !run.background.valid()) hooks_.before(step);
    report(Event::Kind::began, step);
    if (!run.ended) finish(index, [] {});
    tell(tell_, {.kind = Event::Kind::ended,
                 .subject = step.name,
                 .text = step.summary,
                 .from = run.ended->from,
                 .to = run.ended->to,
                 .completed_group = completes_group(index) ? step.group_summary : ""});
  }

  bool completes_group(std::size_t index) const {
    const auto& name = steps_[index].name;
    const auto group = name.substr(0, name.find('/'));
    return std::ranges::none_of(steps_.subspan(index + 1), [&](const Step& later) {
      return later.wanted && names_phase(group, later.name);
    });
  }

  /// A failure is reported at once, also before the step's turn.
  void finish(std::size_t index, const std::function<void()>& before_failure) {
    auto& run = runs_[index];
    try {
      run.ended = run.background.valid() ? run.background.get() : run_timed(steps_[index]);
    } catch (const Error& error) {
      before_failure();
      tell(tell_, {Event::Kind::failed, steps_[index].name, error.what()});
      throw;
    }
  }

  void report(Event::Kind kind, const Step& step) const {
    tell(tell_, {kind, step.name, step.summary});
  }

  std::span<const Step> steps_;
  const Tell& tell_;
  std::stop_token stop_;
  const StepHooks& hooks_;
  std::vector<Run> runs_;
};

}  // namespace

void run_steps(std::span<const Step> steps, const Tell& sink, std::stop_token stop,
               const StepHooks& hooks) {
  Schedule schedule(steps, sink, std::move(stop), hooks);
  try {
    schedule.run();
  } catch (...) {
    schedule.cancel_background_steps();
    throw;
  }
}

}  // namespace kcluster

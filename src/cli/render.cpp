#include "cli/render.h"

#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include "base/error.h"
#include "base/json.h"
#include "base/program.h"
#include "cli/terminal.h"
#include "report/template.h"

namespace kcluster {
namespace {

using Steady = std::chrono::steady_clock;

constexpr const char* kKinds[] = {"began",   "ended",  "skipped", "failed", "did",
                                  "waiting", "amount", "warning", "notice"};
constexpr double kSilence = 3;  // seconds in which nobody wonders what a command is doing

// Ports tell from several threads; one event is one write.
struct Screen {
  std::mutex lock;
  Progress progress;
  int verbosity;
  PhaseLines phases;
  double group_seconds = 0;  ///< of the current group's phases that have ended
  int group_phases = 0;
  Steady::time_point began = Steady::now();
  std::string waiting;
  std::uint64_t images_done = 0;
  std::string silent_phase;  ///< the running phase's summary, until any line is printed
  std::jthread watcher;      ///< last, so that it ends first

  double took() const { return std::chrono::duration<double>(Steady::now() - began).count(); }

  /// Work outside a table of phases brings no times of its own.
  double took(const Event& ended) const {
    if (ended.to == Steady::time_point()) return took();
    return std::chrono::duration<double>(ended.to - ended.from).count();
  }

  /// A pipe gets a phase's line at its end, so a slow phase is named in the meantime.
  void watch(const std::stop_token& stop) {
    std::condition_variable_any pause;
    std::unique_lock guard(lock);
    const auto stopped = [&] { return stop.stop_requested(); };
    while (!pause.wait_for(guard, stop, std::chrono::milliseconds(250), stopped))
      if (!silent_phase.empty() && took() >= kSilence) line("  in progress: " + silent_phase);
  }

  void begin(const Event& event) {
    began = Steady::now();
    if (progress == Progress::live)
      return show_live_line(fmt::format("[{}] {}", event.subject, event.text));
    silent_phase = event.text;
    // not earlier: signals have to be blocked before any thread starts
    if (!watcher.joinable())
      watcher = std::jthread([this](const std::stop_token& stop) { watch(stop); });
  }

  void end(const Event& event) {
    const auto group = event.subject.substr(0, event.subject.find('/'));
    auto seconds = took(event);
    if (progress == Progress::live && phases == PhaseLines::brief && group != event.subject) {
      group_seconds += seconds;
      ++group_phases;
      if (event.completed_group.empty()) return;
      seconds = std::exchange(group_seconds, 0);
      if (std::exchange(group_phases, 0) > 1)
        return line(fmt::format("[{}] {} ({:.2f} s)", group, event.completed_group, seconds));
    }
    // kubeadm names only the group, and tools follow its progress by that
    line(fmt::format("[{}] {} ({:.2f} s)", called_as_kubeadm() ? group : event.subject, event.text,
                     seconds));
  }

  void line(const std::string& text) {
    silent_phase.clear();
    print_text(text + "\n", stderr);
  }

  void wait(const Event& event) {
    const std::string text = fmt::format("  waiting for {}: {}", event.subject, event.text);
    if (progress == Progress::live) return show_live_line(text);
    const auto& news = verbosity > 0 ? text : event.subject;
    if (news == waiting || (verbosity == 0 && took() < kSilence)) return;
    line(text);
    waiting = news;
  }

  // each image is worth a line, which stays once the image is there; secrets and pods are many
  void items(const Event& event) {
    const auto text =
        fmt::format("[{}] {} ({} of {})", event.subject, event.text, event.done, event.total);
    const bool images = event.subject == "images";
    const bool more = event.done > images_done;
    if (images) images_done = event.done;
    if (images && (more || progress != Progress::live)) return line(text);
    if (progress == Progress::live) show_live_line(text);
  }

  void amount(const Event& event) {
    if (!event.text.empty()) return items(event);
    if (progress != Progress::live || event.total == 0) return;
    show_live_line(fmt::format("[{}] {} of {} MB, {}%", event.subject, event.done >> 20,
                               event.total >> 20, event.done * 100 / event.total));
  }

  void show(const Event& event) {
    switch (event.kind) {
      case Event::Kind::began:
        return begin(event);
      case Event::Kind::ended:
        return end(event);
      case Event::Kind::skipped:
        if (phases == PhaseLines::all) line(fmt::format("[{}] skipped", event.subject));
        return;
      case Event::Kind::failed:
        group_seconds = group_phases = 0;
        return line(fmt::format("[{}] failed", event.subject));
      case Event::Kind::waiting:
        return wait(event);
      case Event::Kind::warning:
        return line(fmt::format("warning: {}{}{}", event.subject, event.subject.empty() ? "" : ": ",
                                event.text));
      case Event::Kind::notice:
        return line(fmt::format("{}: {}", event.subject, event.text));
      case Event::Kind::did:
        // without a subject it is a notice: nothing was done yet, but everybody should know
        if (event.subject.empty()) return line("  " + event.text);
        if (verbosity > 0) line(fmt::format("  {} {}", event.text, event.subject));
        return;
      case Event::Kind::amount:
        return amount(event);
    }
  }

  void json(const Event& event) {
    Json root{{"event", event_name(event.kind)}, {"subject", event.subject}};
    if (!event.text.empty()) root["text"] = event.text;
    if (event.kind == Event::Kind::amount) {
      root["done"] = event.done;
      root["total"] = event.total;
    }
    print_text(json_text(root) + "\n", stderr);
  }
};

}  // namespace

Tell progress_renderer(Progress progress, int verbosity, PhaseLines phases) {
  if (progress == Progress::none) return [](const Event&) {};
  auto screen = std::make_shared<Screen>();
  screen->progress = progress;
  screen->verbosity = verbosity;
  screen->phases = phases;
  return [screen](const Event& event) {
    const std::lock_guard guard(screen->lock);
    if (screen->progress == Progress::json) return screen->json(event);
    screen->show(event);
  };
}

const char* event_name(Event::Kind kind) { return kKinds[static_cast<int>(kind)]; }

Progress choose_progress(const std::string& name) {
  if (name == "none") return Progress::none;
  if (name == "json") return Progress::json;
  if (name == "lines") return Progress::lines;
  if (name == "live") return Progress::live;
  if (!name.empty())
    throw Error("unknown progress format " + name, "use --progress lines, live, json or none",
                Exit::usage);
  return isatty(STDERR_FILENO) ? Progress::live : Progress::lines;
}

}  // namespace kcluster

#include "cli/machines/board.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "cli/terminal.h"
#include "host/pause.h"
#include "plan/machines/few_names.h"
#include "report/printable.h"
#include "report/template.h"

namespace kcluster {
namespace {

using Steady = std::chrono::steady_clock;

double seconds_since(Steady::time_point began) {
  return std::chrono::duration<double>(Steady::now() - began).count();
}

/// Further lines are indented, so that none passes for another machine's.
std::string line_of(const std::string& machine, const std::string& words) {
  return machine + ": " + join(split(words, '\n'), "\n  ") + "\n";
}

}  // namespace

Board::Board(Progress progress, int verbosity, std::stop_token interrupt)
    : progress_(progress), verbosity_(verbosity), interrupt_(std::move(interrupt)) {
  if (progress == Progress::live)
    ticker_ = std::jthread([this](const std::stop_token& stop) { tick(stop); });
}

void Board::tick(const std::stop_token& stop) {
  while (pause_for(Millis(200), stop)) {
    const std::lock_guard held(lock_);
    if (!lines_.empty()) draw();
  }
}

void Board::draw(const std::string& above) {
  clear_live_line();
  const auto size = terminal_size(stderr);
  auto screen = (drawn_ > 0 ? fmt::format("\033[{}A\r\033[J", drawn_) : "") + printable(above);
  drawn_ = 0;
  std::size_t width = 0;
  for (const auto& entry : lines_) width = std::max(width, entry.first.size());
  for (const auto& [machine, line] : lines_) {
    if (drawn_ + 1 == size.rows || (!line.running && lines_.size() >= size.rows)) continue;
    const auto time = line.running ? fmt::format("{:.0f} s", seconds_since(line.began)) : "";
    const auto text =
        fmt::format("{:<{}}  {:>5}  {}  {}", machine, width, time, line.action, line.detail);
    screen += fit_to_row(text, size) + "\n";
    ++drawn_;
  }
  fmt::print(stderr, "{}", screen);
}

void Board::say(const std::string& machines, const std::string& words) {
  if (progress_ == Progress::live) draw(line_of(machines, words));
  if (progress_ == Progress::lines) print_text(line_of(machines, words), stderr);
}

void Board::warn(const std::string& machine, const std::string& text) {
  auto known = std::ranges::find(warnings_, text, &Warning::text);
  if (known == warnings_.end()) known = warnings_.insert(known, {text});
  known->machines.push_back(machine);
  if (holds_warnings_ || known->named > 0) return;
  say(machine, "warning: " + text);
  known->named = 1;
}

void Board::print_warnings() {
  constexpr std::size_t kQuoted = 40;
  holds_warnings_ = false;
  for (auto& [text, machines, named] : warnings_) {
    std::vector others(machines.begin() + static_cast<std::ptrdiff_t>(named), machines.end());
    if (others.empty()) continue;
    std::ranges::sort(others);
    const auto start = text.substr(0, std::min(text.find(": "), text.find(' ', kQuoted)));
    say(few_names(others),
        named == 0 ? "warning: " + text : "the warning \"" + start + "\" applies there, too");
    named = machines.size();
  }
}

void Board::hold_warnings() {
  const std::lock_guard held(lock_);
  holds_warnings_ = true;
}

bool Board::prints_warnings() const {
  return progress_ == Progress::live || progress_ == Progress::lines;
}

void Board::update(const std::string& machine, const Json& event) {
  const auto kind = string_in(event, "/event"), subject = string_in(event, "/subject"),
             text = string_in(event, "/text");
  const auto print = [&](const std::string& words) {
    if (progress_ == Progress::lines) print_text(line_of(machine, words), stderr);
  };
  if (kind == "warning" || kind == "notice") {
    const auto words = subject + (subject.empty() ? "" : ": ") + text;
    return kind == "warning" ? warn(machine, words) : say(machine, words);
  }
  if (kind == "began" && holds_warnings_) print_warnings();
  if (kind != "began" && kind != "ended" && kind != "failed" && kind != "interrupted") return;
  auto& line = lines_[machine];
  if (!subject.empty()) {
    line.detail = "[" + subject + "]";
    if (kind == "began" && verbosity_ > 0) print(line.detail + " " + text);
  } else if (kind == "began") {
    line = {text, "", Steady::now(), true};
    print(text);
  } else {
    line.running = false;
    const auto* ending = kind == "ended"    ? "done"
                         : kind == "failed" ? "failed"
                                            : "no longer watched";
    line.detail = fmt::format("{} ({:.1f} s)", ending, seconds_since(line.began));
    print(line.detail);
  }
}

void Board::show(const std::string& machine, Json event) {
  const std::lock_guard held(lock_);
  // Ctrl-C also reaches ssh, whose end looks like a failure of the machine.
  if (interrupt_.stop_requested() && string_in(event, "/event") == "failed" &&
      string_in(event, "/subject").empty())
    event["event"] = "interrupted";
  update(machine, event);
  event["machine"] = machine;
  if (progress_ == Progress::json) print_text(json_text(event) + "\n", stderr);
}

void Board::close() {
  const std::lock_guard held(lock_);
  print_warnings();
  if (progress_ == Progress::live) draw();
  lines_.clear();
  drawn_ = 0;
}

}  // namespace kcluster

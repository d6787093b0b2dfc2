#include "cli/terminal.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>

#include "base/program.h"
#include "base/text.h"
#include "report/fit_text.h"
#include "report/printable.h"

namespace kcluster {
namespace {

constexpr int kRed = 31, kGreen = 32, kYellow = 33;

constexpr const char* kEraseRow = "\r\033[K";

/// The state of the terminal, which progress, results and errors share.
std::atomic<bool>& has_live_line() {
  static std::atomic<bool> shown = false;
  return shown;
}

struct ColoredText {
  std::string_view text;
  int color;

  std::string painted() const { return fmt::format("\033[{}m{}\033[0m", color, text); }
};

constexpr ColoredText kColoredLabels[] = {
    {"cluster health: healthy", kGreen},
    {"cluster health: unknown", kYellow},
    {"cluster health: degraded", kYellow},
    {"cluster health: down", kRed},
    {"no problems found", kGreen},
    {"ROOT CAUSE:", kRed},
    {"RISK:", kYellow},
    {"problem:", kRed},
    {"error:", kRed},
    {"warning:", kYellow},
    // the first column of `audit`
    {"  pass      ", kGreen},
    {"  warning   ", kYellow},
    {"  FAIL      ", kRed},
};

constexpr ColoredText kColoredCells[] = {
    {"healthy", kGreen},
    {"healthy (leader)", kGreen},
    {"healthy (reported by its pod)", kGreen},
    {"healthy (leader) (reported by its pod)", kGreen},
    {"Ready", kGreen},
    {"ok", kGreen},
    {"Ready,SchedulingDisabled", kYellow},
    {"warning", kYellow},
    {"risk", kYellow},
    {"UNHEALTHY", kRed},
    {"UNHEALTHY (reported by its pod)", kRed},
    {"NotReady", kRed},
    {"NotReady,SchedulingDisabled", kRed},
    {"FAILED", kRed},
    {"error", kRed},
    {"root cause", kRed},
};

std::string colored_line(std::string_view line) {
  for (const auto& label : kColoredLabels)
    if (line.starts_with(label.text)) return label.painted().append(line.substr(label.text.size()));
  if (line.starts_with(' ')) return std::string(line);  // wrapped prose, not a table
  std::string colored;
  while (!line.empty()) {
    const auto cell = line.substr(0, line.find("  "));
    const auto next = std::min(line.find_first_not_of(' ', cell.size()), line.size());
    const auto* known = std::ranges::find(kColoredCells, cell, &ColoredText::text);
    colored += known == std::end(kColoredCells) ? std::string(cell) : known->painted();
    colored.append(next - cell.size(), ' ');
    line.remove_prefix(next);
  }
  return colored;
}

bool shows_colors(std::FILE* stream) {
  const auto value_of = [](const char* name) {
    const char* value = ::secure_getenv(name);
    return std::string_view(value ? value : "");
  };
  return ::isatty(::fileno(stream)) != 0 && value_of("NO_COLOR").empty() &&
         value_of("TERM") != "dumb" && !called_as_kubeadm();
}

}  // namespace

TerminalSize terminal_size(std::FILE* stream) {
  winsize size{};
  if (::ioctl(::fileno(stream), TIOCGWINSZ, &size) != 0 || size.ws_row < 2 || size.ws_col < 2)
    return {};
  return {size.ws_row, size.ws_col};
}

std::size_t table_width() {
  if (::isatty(STDOUT_FILENO) != 0) return terminal_size(stdout).columns;
  const char* wanted = ::secure_getenv("KCLUSTER_COLUMNS");
  return wanted == nullptr ? 0 : std::strtoul(wanted, nullptr, 10);
}

std::string fit_to_row(std::string_view text, const TerminalSize& size) {
  return printable(text.substr(0, std::min(text.find('\n'), size.columns - 1)));
}

void show_live_line(std::string_view text) {
  std::fputs((kEraseRow + fit_to_row(text, terminal_size(stderr))).c_str(), stderr);
  has_live_line() = true;
}

void clear_live_line() {
  if (has_live_line().exchange(false)) std::fputs(kEraseRow, stderr);
}

std::string with_colors(std::string_view text) {
  auto lines = split(text, '\n');
  std::ranges::transform(lines, lines.begin(), colored_line);
  return join(lines, "\n");
}

void print_data(std::string_view data) {
  clear_live_line();
  fmt::print("{}", ::isatty(STDOUT_FILENO) != 0 ? printable(data) : std::string(data));
}

void print_text(std::string_view text, std::FILE* stream) {
  clear_live_line();
  auto shown = printable(text);
  if (stream == stdout && !called_as_kubeadm()) shown = fit_text(shown, table_width());
  if (shows_colors(stream)) shown = with_colors(shown);
  // Output that is lost is a failure, but a closed stderr must not stop a change halfway.
  if (stream == stderr)
    std::fwrite(shown.data(), 1, shown.size(), stream);
  else
    fmt::print(stream, "{}", shown);
}

}  // namespace kcluster

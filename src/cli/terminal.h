#pragma once
#include <cstddef>
#include <cstdio>
#include <string>
#include <string_view>

namespace kcluster {

struct TerminalSize {
  std::size_t rows = 24, columns = 80;
};

/// The defaults if the stream is no terminal.
TerminalSize terminal_size(std::FILE* stream);

/// The width of the terminal on stdout. For a pipe, whose reader expects whole rows, it is
/// $KCLUSTER_COLUMNS or 0.
std::size_t table_width();

/// The text's first line, cut so that the cursor stays in its row.
std::string fit_to_row(std::string_view text, const TerminalSize& size);

/// Shows what is happening now on stderr, in one row that the next output replaces.
void show_live_line(std::string_view text);
/// Call it before any output that does not go through print_text().
void clear_live_line();

/// Adds ANSI colors to verdicts. Only a label at the start of a line or a whole table cell counts,
/// so "healthy" in "did not become healthy" stays as it is.
std::string with_colors(std::string_view text);

/// Writes text for people, with tables fitted to table_width(). It has colors on a terminal, unless
/// NO_COLOR is set, TERM is "dumb", or the program is called as kubeadm. Text from machines, pods
/// and archives cannot send commands to the terminal through it.
void print_text(std::string_view text, std::FILE* stream = stdout);

/// For programs: JSON, YAML or a template's result. Only a terminal gets it filtered.
void print_data(std::string_view data);

}  // namespace kcluster

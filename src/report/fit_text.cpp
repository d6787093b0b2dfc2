#include "report/fit_text.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <span>
#include <vector>

#include "base/text.h"
#include "report/columns.h"

namespace kcluster {
namespace {

using Lines = std::vector<std::string>;
using Offsets = std::vector<std::size_t>;

constexpr std::size_t kGap = 2;

/// Where the columns begin, if that line is the header of a table.
Offsets column_offsets(const std::string& line) {
  const auto is_lower = [](char each) { return each >= 'a' && each <= 'z'; };
  if (line.empty() || line.front() < 'A' || line.front() > 'Z' ||
      std::ranges::any_of(line, is_lower))
    return {};
  Offsets offsets{0};
  for (auto gap = line.find("  "); gap != std::string::npos;
       gap = line.find("  ", offsets.back())) {
    const auto next = line.find_first_not_of(' ', gap);
    if (next == std::string::npos) break;
    offsets.push_back(next);
  }
  return offsets.size() > 1 ? offsets : Offsets();
}

/// nullopt: the line is no row of that table.
std::optional<Lines> cells_of(const std::string& line, const Offsets& offsets) {
  if (line.size() <= offsets[1] || line.starts_with(' ')) return std::nullopt;
  Lines cells;
  for (std::size_t at = 0; at < offsets.size() && offsets[at] < line.size(); ++at) {
    if (at > 0 && line.compare(offsets[at] - kGap, kGap, "  ") != 0) return std::nullopt;
    const auto end = at + 1 < offsets.size() ? offsets[at + 1] : line.size();
    cells.emplace_back(trim(line.substr(offsets[at], end - offsets[at])));
  }
  cells.resize(offsets.size());
  return cells;
}

/// It breaks at a blank, else after a comma or slash, and else anywhere but within a character.
Lines broken(std::string_view text, std::size_t width) {
  Lines lines;
  while (text.size() > width) {
    auto end = text.rfind(' ', width);
    if (end == std::string_view::npos || end < width / 3)
      end = text.substr(0, width).find_last_of(",/") + 1;
    if (end < std::max<std::size_t>(width / 3, 1)) end = width;
    while (end > 1 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
    lines.emplace_back(trim(text.substr(0, end)));
    text = trim(text.substr(end));
  }
  lines.emplace_back(text);
  return lines;
}

/// The widest column gives way first. Empty: the table has too many columns for that.
Offsets fitting_widths(const Rows& rows, std::size_t width) {
  constexpr std::size_t kNarrowest = 10;
  Offsets widths(rows.front().size());
  for (const auto& row : rows)
    for (std::size_t at = 0; at < row.size(); ++at)
      widths[at] = std::max(widths[at], row[at].size());
  for (auto& each : widths) each = std::min(each, width);
  while (std::accumulate(widths.begin(), widths.end(), kGap * (widths.size() - 1)) > width) {
    auto& widest = *std::ranges::max_element(widths);
    if (widest <= kNarrowest) return {};
    --widest;
  }
  return widths;
}

Lines fitted_list_line(const std::string& line, std::size_t width) {
  const auto indent = line.find_first_not_of(' ');
  const bool is_item = line.starts_with("  - ") || (indent == 2 && line.find(" -> ") != line.npos);
  if (!is_item || line.size() <= width) return {line};
  auto lines = broken(std::string_view(line).substr(indent), width - indent - 2 * kGap);
  for (auto& each : lines) each.insert(0, indent + (&each == &lines.front() ? 0 : 2 * kGap), ' ');
  return lines;
}

/// A table, and for each row the items of a list that stand below it.
struct SeenTable {
  Rows rows;
  std::vector<Lines> below;
  std::size_t line_count = 0;
};

SeenTable read_table(std::span<const std::string> lines, const Offsets& offsets) {
  SeenTable table;
  for (const auto& line : lines) {
    if (auto cells = cells_of(line, offsets)) {
      table.rows.push_back(*std::move(cells));
      table.below.emplace_back();
    } else if (line.starts_with("  ") && !table.rows.empty()) {
      // A remedy leaves its column, and stays whole so that it can be pasted.
      const auto text = std::string(trim(line));
      table.below.back().push_back(text.starts_with("try: ") ? "  " + text : line);
    } else {
      break;
    }
    ++table.line_count;
  }
  return table;
}

void add_fitted_table(const SeenTable& table, std::size_t width, Lines& out) {
  const auto widths = fitting_widths(table.rows, width);
  if (widths.empty()) {
    std::ranges::move(split(folded_columns(table.rows, width), '\n'), std::back_inserter(out));
    out.pop_back();
    for (const auto& lines : table.below) out.insert(out.end(), lines.begin(), lines.end());
    return;
  }
  for (std::size_t row = 0; row < table.rows.size(); ++row) {
    const auto first = out.size();
    for (std::size_t at = 0, offset = 0; at < widths.size(); offset += widths[at++] + kGap) {
      const auto pieces = broken(table.rows[row][at], widths[at]);
      out.resize(std::max(out.size(), first + pieces.size()));
      for (std::size_t each = 0; each < pieces.size(); ++each)
        if (auto& line = out[first + each]; !pieces[each].empty())
          line += std::string(offset - line.size(), ' ') + pieces[each];
    }
    for (const auto& line : table.below[row])
      std::ranges::move(fitted_list_line(line, width), std::back_inserter(out));
  }
}

}  // namespace

std::string fit_text(std::string_view text, std::size_t width) {
  constexpr std::size_t kLeastWidth = 20;
  if (width < kLeastWidth) return std::string(text);
  const auto lines = split(text, '\n');
  Lines out;
  for (std::size_t at = 0; at < lines.size();) {
    const auto offsets = column_offsets(lines[at]);
    const auto table =
        offsets.empty() ? SeenTable() : read_table(std::span(lines).subspan(at), offsets);
    const auto own = std::span(lines).subspan(at, table.line_count);
    if (std::ranges::any_of(own, [&](auto& line) { return line.size() > width; })) {
      add_fitted_table(table, width, out);
      at += own.size();
    } else {
      std::ranges::move(fitted_list_line(lines[at++], width), std::back_inserter(out));
    }
  }
  return join(out, "\n");
}

}  // namespace kcluster

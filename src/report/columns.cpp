#include "report/columns.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/text.h"

namespace kcluster {

std::string columns(const Rows& rows, std::size_t gap) {
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text;
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i)
      text += fmt::format("{:<{}}", row[i], widths[i] + gap);
    text.erase(text.find_last_not_of(' ') + 1);
    text += '\n';
  }
  return text;
}

std::string folded_columns(const Rows& rows, std::size_t width) {
  const auto block = [&](std::size_t first, std::size_t end) {
    Rows part;
    for (const auto& row : rows) {
      part.push_back({row.front()});
      for (auto i = first; i < std::min(end, row.size()); ++i) part.back().push_back(row[i]);
    }
    return columns(part);
  };
  const auto fits = [&](const std::string& line) { return width == 0 || line.size() <= width; };
  const auto count = rows.front().size();
  std::string text;
  std::size_t first = 1;
  for (std::size_t next = 2; next < count; ++next) {
    if (std::ranges::all_of(split(block(first, next + 1), '\n'), fits)) continue;
    text += block(first, next) + "\n";
    first = next;
  }
  return text + block(first, count);
}

std::string or_dash(const std::string& text) { return text.empty() ? "-" : text; }

}  // namespace kcluster

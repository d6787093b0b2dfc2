#include "base/yaml_cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/look_alikes.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr int kLinesAbove = 3;  // a parser notices some faults in the next line only

/// Lines that belong to what the YAML was copied from.
struct Foreign {
  std::string_view begin, what;
};
constexpr Foreign kForeign[] = {
    {"```", "a code fence, copied from a web page"},
    {"~~~", "a code fence, copied from a web page"},
    {"<<<<<<<", "a conflict marker of git"},
    {"=======", "a conflict marker of git"},
    {">>>>>>>", "a conflict marker of git"},
};

using Found = std::optional<YamlCause>;

std::string remedy_for(const LookAlike& odd) {
  if (odd.plain == 0) return "remove it";
  const auto plain = odd.plain == ' ' ? "space" : odd.plain == '-' ? "hyphen" : "quote";
  return fmt::format("write a plain {}", plain);
}

/// Characters, not bytes, as editors count them.
int column_of(std::string_view line, std::size_t at) {
  const auto before = line.substr(0, at);
  return 1 + static_cast<int>(std::count_if(before.begin(), before.end(),
                                            [](char c) { return (c & 0xc0) != 0x80; }));
}

Found cause_in(std::string_view line, int number) {
  for (const auto& row : kForeign)
    if (line.substr(0, row.begin.size()) == row.begin)
      return YamlCause{number, 0, std::string(row.what), "remove that line"};
  const auto indent = std::min(line.find_first_not_of(" \t"), line.size());
  if (const auto tab = line.substr(0, indent).find('\t'); tab != line.npos)
    return YamlCause{number, column_of(line, tab),
                     "a tab, which YAML does not allow in indentation", "indent with spaces"};
  const auto comment = line.substr(0, indent + 1).ends_with('#') ? indent : line.find(" #");
  const auto at = find_look_alike(line.substr(0, comment));
  if (at == line.npos) return std::nullopt;
  const auto& odd = *look_alike(line.substr(at));
  return YamlCause{number, column_of(line, at), std::string(odd.name), remedy_for(odd)};
}

}  // namespace

YamlCause yaml_cause(std::string_view text, int line) {
  const auto lines = split(text, '\n');
  const int last = std::min(line, static_cast<int>(lines.size()));
  for (int number = last; number > std::max(0, last - kLinesAbove); --number)
    if (auto found = cause_in(lines[static_cast<std::size_t>(number - 1)], number)) return *found;
  return {line, 0, "this line does not match the structure above it",
          "check its indentation and the space after each colon; put values that contain \": \" in "
          "quotes"};
}

}  // namespace kcluster

#include "kubernetes/package_sources.h"

#include <algorithm>
#include <regex>
#include <vector>

#include "base/text.h"

namespace kcluster {
namespace {

using Lines = std::vector<std::string>;

constexpr std::size_t kLongestLine = 1000;  // std::regex recurses

bool names(const std::string& line, const std::regex& repository) {
  return line.size() < kLongestLine && std::regex_search(line, repository);
}

/// `lines` are one source: a line of a .list file, or a paragraph of a .sources file.
void repair(Lines& lines, const std::string& codename, bool was_upgraded) {
  static const std::regex own("(core|cri-o):?/stable:?/v1[.]|download[.]docker[.]com/linux");
  static const std::regex docker("^[^#]*download[.]docker[.]com/linux");
  static const std::regex disabled("^# *(deb .*?) *# disabled on upgrade to .*");
  static const std::regex release(" (focal|jammy|noble|bullseye|bookworm)( |$)");
  const auto has = [&](const std::regex& repository) {
    return std::ranges::any_of(lines, [&](const auto& line) { return names(line, repository); });
  };
  if (!has(own)) return;
  for (auto& line : lines) {
    if (names(line, disabled)) line = std::regex_replace(line, disabled, "$1");
    if (was_upgraded && line == "Enabled: no") line = "Enabled: yes";
  }
  const bool is_enabled = std::ranges::count(lines, "Enabled: no") == 0;
  for (auto& line : lines)
    if (is_enabled && has(docker) && !line.starts_with('#') && names(line, release))
      line = std::regex_replace(line, release, " " + codename + "$2");
}

}  // namespace

std::string source_after_release_upgrade(const std::string& text, const std::string& codename,
                                         bool was_upgraded) {
  const auto lines = split(text, '\n');
  const bool has_paragraphs = text.find("URIs:") != std::string::npos;
  Lines repaired;
  for (auto first = lines.begin(); first != lines.end();) {
    const auto last = has_paragraphs ? std::find(first + 1, lines.end(), "") : first + 1;
    Lines source(first, last);
    repair(source, codename, was_upgraded);
    repaired.insert(repaired.end(), source.begin(), source.end());
    first = last;
  }
  return join(repaired, "\n");
}

}  // namespace kcluster

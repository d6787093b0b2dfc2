#include "status/failing_checks.h"

#include <string_view>

#include "base/text.h"
#include "plan/machines/few_names.h"

namespace kcluster {

std::vector<std::string> failing_checks(const std::string& body) {
  constexpr std::string_view kFailed = "[-]";
  std::vector<std::string> names;
  for (const auto& line : split(body, '\n'))
    if (line.starts_with(kFailed))
      names.push_back(line.substr(kFailed.size(), line.find(' ') - kFailed.size()));
  return names;
}

std::string failing_checks_suffix(const std::string& body) {
  const auto names = failing_checks(body);
  return names.empty() ? "" : ", failing checks: " + few_names(names);
}

}  // namespace kcluster

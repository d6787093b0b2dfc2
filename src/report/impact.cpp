#include "report/impact.h"

#include <fmt/format.h>

#include "base/text.h"
#include "plan/machines/few_names.h"

namespace kcluster {

Result impact_result(const std::vector<Finding>& impact) {
  constexpr std::size_t kShown = 25;
  Result result{"impact", Json::array(), impact.empty() ? "" : "who will notice:\n"};
  for (const auto& each : impact) {
    std::vector<std::string> nodes;
    for (const auto& name : split(each.place, ','))
      if (!trim(name).empty()) nodes.emplace_back(trim(name));
    result.value.push_back({{"object", each.name}, {"nodes", nodes}, {"effect", each.what}});
    if (result.value.size() <= kShown)
      result.words += fmt::format("  {}{}{}: {}\n", each.name, nodes.empty() ? "" : " on ",
                                  few_names(nodes), each.what);
  }
  if (impact.size() > kShown)
    result.words += fmt::format("  and {} more; -o json lists all\n", impact.size() - kShown);
  return result;
}

}  // namespace kcluster

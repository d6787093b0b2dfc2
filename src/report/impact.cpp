#include "report/impact.h"

#include <fmt/format.h>

#include "base/text.h"
#include "plan/machines/few_names.h"
#include "workloads/impact.h"

namespace kcluster {

Result impact_result(const std::vector<Finding>& impact) {
  constexpr std::size_t kShown = 25;
  Result result{"impact", Json::array(), impact.empty() ? "" : "who will notice:\n"};
  std::size_t others = 0;  // all that deletes no data
  for (const auto& each : impact) {
    std::vector<std::string> nodes;
    for (const auto& name : split(each.place, ','))
      if (!trim(name).empty()) nodes.emplace_back(trim(name));
    result.value.push_back({{"object", each.name}, {"nodes", nodes}, {"effect", each.what}});
    if (each.about == kAboutEmptyDir || ++others <= kShown)
      result.words += fmt::format("  {}{}{}: {}\n", each.name, nodes.empty() ? "" : " on ",
                                  few_names(nodes), each.what);
  }
  if (others > kShown)
    result.words += fmt::format("  and {} more; -o json lists all\n", others - kShown);
  return result;
}

}  // namespace kcluster

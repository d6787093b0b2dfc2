#pragma once
#include <span>
#include <string>

#include "base/text.h"

namespace kcluster {

/// A list for one line of a plan or a summary: "a, b, c and 7 more".
inline std::string few_names(std::span<const std::string> names) {
  constexpr std::size_t kShown = 3;
  if (names.size() <= kShown + 1) return join(names, ", ");
  return join(names.first(kShown), ", ") + " and " + std::to_string(names.size() - kShown) +
         " more";
}

}  // namespace kcluster

#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace kcluster {

/// One edit of a file: a changed line, or a block that was added or removed.
struct Difference {
  std::size_t line = 1;  ///< in the present text; for a removed block, the line that follows it
  std::vector<std::string> present, reference;
};

/// In the order of their lines. Comments, blank lines and the order of flags do not count.
std::vector<Difference> line_differences(std::string_view reference, std::string_view present);

/// The present text without some of its differences, which must be in their order.
std::string without_differences(std::string_view present, std::span<const Difference> undone);

}  // namespace kcluster

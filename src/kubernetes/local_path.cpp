#include "kubernetes/local_path.h"

#include <charconv>
#include <cstdint>
#include <utility>

namespace kcluster::local_path {

std::optional<std::chrono::seconds> keep_time(std::string_view text) {
  using namespace std::chrono_literals;
  constexpr std::pair<std::string_view, std::chrono::seconds> kUnits[] = {
      {"d", 24h}, {"h", 1h}, {"m", 1min}, {"s", 1s}};
  constexpr std::chrono::days kLongest{3650};
  std::uint32_t count = 0;
  const auto* end = text.data() + text.size();
  const auto number = std::from_chars(text.data(), end, count);
  for (const auto& [suffix, unit] : kUnits)
    if (count > 0 && std::string_view(number.ptr, end) == suffix && count * unit <= kLongest)
      return count * unit;
  return std::nullopt;
}

}  // namespace kcluster::local_path

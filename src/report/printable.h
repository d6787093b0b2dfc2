#pragma once
#include <string>
#include <string_view>

namespace kcluster {

/// Text from another machine, without control characters but newline and tab.
std::string printable(std::string text);

}  // namespace kcluster

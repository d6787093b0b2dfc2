#pragma once
#include <string>

namespace kcluster {

/// The text with that IP address replaced wherever it stands whole: 10.0.0.1, but not 10.0.0.10.
std::string replace_address(std::string text, const std::string& from, const std::string& to);

}  // namespace kcluster

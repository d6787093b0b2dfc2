#pragma once
#include <string>
#include <string_view>

namespace kcluster {

/// Without what a terminal takes for a command: control characters but newline and tab, and the
/// marks that reverse the direction of text. A byte that is not UTF-8 becomes "?". cli/terminal.h
/// applies it to all that is printed.
std::string printable(std::string_view text);

}  // namespace kcluster

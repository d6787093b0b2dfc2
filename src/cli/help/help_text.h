#pragma once
#include <span>
#include <string>

#include "cli/help/outline.h"

namespace kcluster {

/// What --help prints for the command that `names` lead to from the top, wrapped to `width`
/// columns.
std::string help_text(const Outline& top, std::span<const std::string> names, std::size_t width);

/// A summary with a capital letter and a full stop.
std::string as_sentence(const std::string& summary);

}  // namespace kcluster

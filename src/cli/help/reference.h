#pragma once
#include <vector>

#include "cli/help/manual.h"

namespace kcluster {

/// The Markdown pages of docs/reference, from the tables that the program itself runs on: commands,
/// configuration keys, preflight checks, and the causes that `doctor` knows.
std::vector<ManualPage> reference_pages(const Outline& top);

}  // namespace kcluster

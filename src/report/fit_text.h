#pragma once
#include <cstddef>
#include <string>
#include <string_view>

namespace kcluster {

/// Lays a report's text out for that many columns. The cells of a table (report/columns.h) that is
/// too wide continue below, within their column. An indented line of a list continues with its
/// indent. Other lines may be commands to paste, and stay whole. A width of 0 is no limit.
std::string fit_text(std::string_view text, std::size_t width);

}  // namespace kcluster

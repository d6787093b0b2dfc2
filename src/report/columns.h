#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace kcluster {

/// Of a table, cell by cell.
using Rows = std::vector<std::vector<std::string>>;

/// Blanks between the columns of kubeadm's own tables.
inline constexpr std::size_t kubeadm_gap = 3;

/// Left-aligned columns, that many blanks apart, no blanks at a line's end; the first row is the
/// header. Ends with a newline.
std::string columns(const Rows& rows, std::size_t gap = 2);

/// A table that is wider than `width` continues below, where its first column is repeated. The
/// first row has the titles. A width of 0 is no limit.
std::string folded_columns(const Rows& rows, std::size_t width);

/// How a table shows what is not there: "-" for "".
std::string or_dash(const std::string& text);

}  // namespace kcluster

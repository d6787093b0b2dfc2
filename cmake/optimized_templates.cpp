// The templates in which an unoptimized kcluster spends most of its time. The preset fast compiles
// this one file with optimization and links it first, so that its copies of them are the ones used.
#include <string>
#include <string_view>

#include "base/json.cpp"  // NOLINT(bugprone-suspicious-include)

template class std::basic_string<char>;
template class std::basic_string_view<char>;

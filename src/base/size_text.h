#pragma once
#include <cstdint>
#include <string>

namespace kcluster {

/// "20 kB", "2.1 MB": powers of 1000, as etcdctl shows sizes.
std::string size_text(std::int64_t bytes);

}  // namespace kcluster

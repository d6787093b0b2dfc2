#pragma once
#include <stop_token>
#include <string>

namespace kcluster {

/// Asks on standard output, takes y or yes (in any case) from standard input. Throws Error for any
/// other answer, also for none; `flag` is what answers it beforehand.
void confirm(const std::string& question, const std::string& flag, const std::stop_token& stop);

}  // namespace kcluster

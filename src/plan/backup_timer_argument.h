#pragma once
#include <optional>
#include <string>

namespace kcluster {

/// The word after that one in the command line of the backup timer's service.
std::optional<std::string> backup_timer_argument(const std::string& service,
                                                 const std::string& after);

}  // namespace kcluster

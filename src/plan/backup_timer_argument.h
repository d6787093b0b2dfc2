#pragma once
#include <optional>
#include <string>

namespace kcluster {

inline constexpr const char* kKeepChangesFlag = "--keep-changes";

/// Whether the backup timer with that service has the one for the changes beside it.
inline bool keeps_changes(const std::string& service) {
  return service.find(kKeepChangesFlag) != std::string::npos;
}

/// The word after that one in the command line of the backup timer's service.
std::optional<std::string> backup_timer_argument(const std::string& service,
                                                 const std::string& after);

}  // namespace kcluster

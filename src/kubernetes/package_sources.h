#pragma once
#include <string>

namespace kcluster {

inline constexpr const char* kAptSources = "/etc/apt/sources.list.d";

/// A file of apt's sources, without what an upgrade of the system's release has done to the
/// repositories of Kubernetes, CRI-O and Docker. Ubuntu disables them, and Docker's still names the
/// old release. `was_upgraded`: Ubuntu's upgrade has left its copy of that file. A source that the
/// user has disabled stays so.
std::string source_after_release_upgrade(const std::string& text, const std::string& codename,
                                         bool was_upgraded);

}  // namespace kcluster

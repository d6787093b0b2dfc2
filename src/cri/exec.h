#pragma once
#include <stop_token>
#include <string>
#include <vector>

namespace kcluster {

/// Runs a program in a running container, for half a minute at most. Returns what it printed, its
/// standard error first.
std::string exec_in_container(const std::string& socket, const std::string& container_id,
                              const std::vector<std::string>& argv, std::stop_token stop);

}  // namespace kcluster

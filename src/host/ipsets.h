#pragma once
#include <string>
#include <vector>

/// The kernel's IP sets. A pod network brings its own `ipset`, so the node often has none.
namespace kcluster {

/// Their names; none if the kernel has no IP sets. Throws Error if it refuses to list them.
std::vector<std::string> read_ipsets();
/// Absent is fine. Throws Silence while a firewall rule refers to it, and otherwise Error.
void delete_ipset(const std::string& name);

}  // namespace kcluster

#pragma once
#include <map>
#include <string>
#include <vector>

#include "host/files.h"

namespace kcluster {

/// The registry settings of the runtime at that socket that `registries` has not written: by file
/// or directory, the servers that it names. These never include a login. Throws Error for what
/// cannot be read.
std::map<std::string, std::vector<std::string>> own_registries(const std::string& socket,
                                                               const Files& files);

}  // namespace kcluster

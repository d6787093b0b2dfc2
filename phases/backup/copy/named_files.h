#pragma once
#include <string>
#include <vector>

#include "base/json.h"
#include "host/files.h"

namespace kcluster {

/// Writes the files that an API server's command names below `root`, where its container would see
/// them, and also those that its configuration files name in turn. It reads them from `source`
/// through the mounts of `pod`. Their neighbours, such as the keys of the CAs, are left out.
void copy_named_files(const std::vector<std::string>& command, const Json& pod, const Files& source,
                      const Path& root, Files& files);

}  // namespace kcluster

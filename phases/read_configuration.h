#pragma once
#include <string>

#include "host/files.h"

namespace kcluster {

/// The text of a configuration file, "-" is standard input. Throws Error (exit usage).
std::string read_configuration(const std::string& path, const Files& files);

}  // namespace kcluster

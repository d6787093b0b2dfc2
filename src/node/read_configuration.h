#pragma once
#include <string>

#include "config/flags.h"
#include "host/files.h"
#include "ports/ports.h"

namespace kcluster {

/// The text of a configuration file, "-" is standard input. Throws Error (exit usage).
std::string read_configuration(const std::string& path, const Files& files);

/// Converts a file to the current API version and tells its warnings. Writes the result to
/// `new_path` and returns "", or returns the result if `new_path` is empty.
std::string migrate_configuration(const std::string& path, const std::string& new_path,
                                  Ports& ports);

Config with_flags(Config config, const InitFlags& flags);

/// The configuration file with the flags laid over it; warnings are told. Throws Error (exit
/// usage).
Config read_wishes(const InitFlags& flags, const Ports& ports);

}  // namespace kcluster

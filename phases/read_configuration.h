#pragma once
#include <string>

#include "host/files.h"
#include "ports/ports.h"

namespace kcluster {

/// The text of a configuration file, "-" is standard input. Throws Error (exit usage).
std::string read_configuration(const std::string& path, const Files& files);

/// Throws Error with every fault of a kubeadm or Machines file, and tells its warnings.
void validate_configuration(const std::string& path, const Ports& ports);

}  // namespace kcluster

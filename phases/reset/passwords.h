#pragma once
#include <string>
#include <vector>

#include "ports/ports.h"

/// The passwords that `apply` has written for the keys `registries` and `proxy`.
namespace kcluster {

struct StoredPasswords {
  std::string path;
  std::string of;   ///< "registries" or "the proxy"
  std::string set;  ///< the name of the FileSet that it belongs to
};
/// The files of this machine that contain some.
std::vector<StoredPasswords> stored_passwords(const Files& files);

/// Undoes each of these keys that has passwords, as if it had left the Machines file, and restarts
/// the runtime, which has them in memory. A runtime that does not start is only a warning. A file
/// that somebody has edited stays.
void remove_passwords(const std::string& cri_socket, Ports& ports);

}  // namespace kcluster

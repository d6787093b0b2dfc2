#pragma once
#include <unistd.h>

#include <string>
#include <vector>

namespace kcluster {

/// The process's environment as "NAME=value".
inline std::vector<std::string> environment() {
  std::vector<std::string> all;
  for (char** entry = ::environ; *entry; ++entry) all.emplace_back(*entry);
  return all;
}

}  // namespace kcluster

#include "phases/backup/store_access.h"

#include "base/attempt.h"
#include "node/home.h"

namespace kcluster {

/// A user without a home directory may still have credentials elsewhere.
S3Access store_access(const S3Options& options, const Ports& ports) {
  const auto home = attempt([&] { return home_directory(ports); }).value;
  return resolve_s3_access(options, ports.files, [&](const std::string& name) {
    return name == "HOME" ? home : ports.environment(name);
  });
}

}  // namespace kcluster

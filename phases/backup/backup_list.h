#pragma once
#include <string>

#include "base/s3_location.h"
#include "workflow/runner.h"

namespace kcluster {

/// `kcluster etcd backups`.
void report_backups(const std::string& location, const S3Options& options, Runner& runner);

}  // namespace kcluster

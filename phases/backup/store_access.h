#pragma once
#include "ports/ports.h"
#include "s3/access.h"

namespace kcluster {

/// As resolve_s3_access(), with this user's variables. Without HOME, ~/.aws is in the home
/// directory of the user database.
S3Access store_access(const S3Options& options, const Ports& ports);

}  // namespace kcluster

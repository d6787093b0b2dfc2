#pragma once
#include <string>

#include "host/files.h"
#include "plan/hardening.h"

namespace kcluster {

/// What lies in a file of the hardened profile.
std::string hardening_text(HardeningFile::Content content);

/// Writes the files that the API server reads. A file that is there stays as it is.
void lay_hardening(const HardeningPlan& plan, Files& files);

}  // namespace kcluster

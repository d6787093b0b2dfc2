#pragma once
#include <string>
#include <vector>

#include "config/types.h"
#include "ports/ports.h"
#include "snapshot/contents.h"

namespace kcluster {

/// Those URLs of a backup's endpoint and control planes at which an API server with its CA responds
/// to this machine.
std::vector<std::string> responding_originals(const Config& archived, const std::string& ca,
                                              const SnapshotContents& contents, const Ports& here);

}  // namespace kcluster

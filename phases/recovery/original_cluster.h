#pragma once
#include <string>
#include <vector>

#include "base/finding.h"
#include "config/types.h"
#include "machines/executor/members.h"
#include "phases/backup/stored_data.h"
#include "snapshot/contents.h"

/// The cluster that a backup was taken of may still run.
namespace kcluster {

/// The URLs of the backup's endpoint and of its control planes.
std::vector<std::string> original_urls(const Config& archived, const SnapshotContents& contents);

/// Those at which an API server with that CA responds to this machine, or else to the first control
/// plane, which may see more.
std::vector<std::string> responding_originals(const std::vector<std::string>& urls,
                                              const std::string& ca, Members& members);

/// The machines that a rehearsal cannot use: those in a cluster, and those with a name or an
/// address of the original.
std::vector<Finding> rehearsal_faults(const std::vector<std::string>& urls,
                                      const StoredData& stored, const Members& members);

}  // namespace kcluster

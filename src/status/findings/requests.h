#pragma once
#include <map>

#include "diagnosis/health_finding.h"
#include "status/api_status.h"
#include "status/time_left.h"

namespace kcluster {

/// The state of what the API server calls on users' behalf, and of the cluster's own workloads.
struct RequestSide {
  HealthFindings findings;
  std::vector<std::string> late;  ///< what has not responded, or is still starting
  std::map<std::string, std::vector<std::string>> confined;  ///< as in ClusterStatus
  std::optional<LocalPathStatus> local_path;
  bool lacks_firewall = false;
};

/// What the user may not read is left out.
RequestSide try_requests(const StatusQuery& query, const ApiStatus& seen, const TimeLeft& time);

/// The API server that has responded, with the time that is left.
Endpoint responding_server(const StatusQuery& query, const ApiStatus& seen, const TimeLeft& time);

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

#include "workflow/runner.h"

namespace kcluster {

struct EndpointOptions {
  std::string endpoint, virtual_ip;
  std::vector<std::string> skip_phases;
  bool api_balancer = false;
};

/// `reconfigure endpoint`, on a control plane or a worker.
void set_endpoint(const EndpointOptions& options, Runner& runner);

}  // namespace kcluster

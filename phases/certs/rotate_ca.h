#pragma once
#include <string>
#include <vector>

#include "phases/reconfigure/workflow.h"

namespace kcluster {

struct RotateCaOptions : ChangeOptions {
  std::vector<std::string> parts;
  bool status = false, rollback = false, compromised = false;
  bool restart_workloads = false, ignore_workloads = false;
  std::string from;
};

/// Does this node's next step of a CA rotation, and reports what comes after it.
void rotate_ca(const RotateCaOptions& options, const Approve& approve, Runner& runner);

}  // namespace kcluster

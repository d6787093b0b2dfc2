#pragma once
#include <string>

#include "phases/reconfigure/workflow.h"

namespace kcluster {

struct AddressOptions : ChangeOptions {
  std::string address, endpoint;
};

/// Brings this node back after its address, its host name or the control plane's endpoint changed.
void move_node(const AddressOptions& options, const Approve& approve, Runner& runner);

}  // namespace kcluster

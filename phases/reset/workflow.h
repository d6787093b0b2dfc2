#pragma once
#include <string>

#include "phases/reset/table.h"
#include "workflow/confirm.h"
#include "workflow/runner.h"

namespace kcluster {

struct ResetOptions {
  ResetFlags flags;
  ResetChoices choices;
  std::string kubeconfig;  ///< taken for kubeadm's sake: everything is known from this node's files
  bool yes = false;        ///< as flags.force, but a configuration file does not exclude it
};

/// `reset`, or one phase of it.
void reset_this_node(const ResetOptions& options, const std::string& phase, const Confirm& confirm,
                     Runner& runner);

}  // namespace kcluster

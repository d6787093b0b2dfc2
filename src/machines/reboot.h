#pragma once
#include <string>

#include "machines/maintenance.h"

namespace kcluster {

struct RebootOptions {
  DrainChoices drain;
  bool if_needed = false;
  std::string run;  ///< a shell command for each drained machine, before its reboot
};

/// `kcluster reboot`. Repeated within a day of an interruption, it skips the machines that are
/// done.
void reboot_machines(const RebootOptions& options, Members& members);

}  // namespace kcluster

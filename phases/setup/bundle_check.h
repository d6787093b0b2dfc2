#pragma once
#include <map>
#include <string>
#include <vector>

#include "machines/executor/fleet.h"
#include "plan/machines/survey.h"

namespace kcluster {

/// What a run would take from the bundle.
struct BundleNeeds {
  struct OfMachine {
    std::vector<std::string> images;    ///< besides its own that it has lost
    std::vector<std::string> packages;  ///< as package_request()
    /// Only for going back after a failure, so their absence is a warning.
    std::vector<std::string> previous_packages;
  };

  std::map<std::string, OfMachine> machines;
  std::vector<std::string> missing_downloads;  ///< as unbundled() names them
};

/// Throws Error (exit preflight) with all that an offline file's bundle lacks, and the command that
/// creates one which has it.
void require_in_bundle(const BundleNeeds& needs, const MachinesFile& file, const Survey& survey,
                       Fleet& fleet);

}  // namespace kcluster

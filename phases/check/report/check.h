#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/report.h"
#include "diagnosis/check_evidence.h"

namespace kcluster {

struct CheckReport {
  Result result;               ///< "check": docs/schemas/v1/check.json, and the tables
  std::optional<Error> error;  ///< with every cause, if it failed
  std::vector<Finding> warnings;
  bool complete = true;  ///< nothing was left unchecked

  /// Of a check without an error, in a few words.
  std::string verdict() const;
};

CheckReport check_report(const CheckEvidence& seen);

}  // namespace kcluster

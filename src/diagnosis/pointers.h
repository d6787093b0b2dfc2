#pragma once
#include <string>
#include <vector>

#include "diagnosis/changed_file.h"
#include "diagnosis/differences.h"

namespace kcluster {

/// A difference, and how clearly the errors of the file's reader point to it.
struct RankedDifference {
  Difference difference;
  unsigned score = 0;

  /// The errors name it, so it is more than a word that they happen to share.
  bool is_named() const;
};

/// The file's differences, the one that the errors point to first.
std::vector<RankedDifference> rank_differences(const ChangedFile& file,
                                               const std::vector<std::string>& errors);

}  // namespace kcluster

#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/report.h"
#include "diagnosis/examination.h"
#include "host/files.h"

namespace kcluster {

/// What `config revert` makes of one file or object.
struct Reversion {
  ChangedFile file;
  std::optional<std::string> text;  ///< nullopt: the file is removed
};

/// For targets as RevertOptions has them. A file that does not differ is left out. Throws Error
/// (exit usage) for one that cannot be reverted.
std::vector<Reversion> plan_reversions(std::vector<std::string> targets, const Examination& seen,
                                       const Files& files);

/// The differences, with secrets masked.
Result reversions_result(const std::vector<Reversion>& reversions);

}  // namespace kcluster

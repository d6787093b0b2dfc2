#pragma once
#include <string>
#include <vector>

#include "diagnosis/ailments.h"
#include "diagnosis/pointers.h"

/// Which of the files that differ are to blame for what was found.
namespace kcluster {

inline constexpr const char* kChangedFileCause = "file-changed";

struct Suspect {
  const ChangedFile* file = nullptr;  ///< in the examination
  std::vector<RankedDifference> differences;
  std::vector<std::string> errors;         ///< of its reader
  std::vector<std::string_view> symptoms;  ///< the causes that follow from it

  /// For `config revert`: the path, with the line if the other differences may be deliberate.
  std::string target() const;
};

/// Each file that an error points to. Without one, the likeliest among those whose reader fails for
/// no other known reason.
std::vector<Suspect> find_suspects(const Examination& seen);

}  // namespace kcluster

#pragma once
#include <memory>

#include "host/files.h"
#include "node/advance.h"
#include "snapshot/verify.h"

namespace kcluster {

/// A backup's snapshot, opened.
struct RestoreSource {
  const FileBytes& snapshot;
  Digest digest = Digest::required;
  Advance pace;
  std::shared_ptr<const Files> archived = {};  ///< the node's files in an archive; null: none
};

}  // namespace kcluster

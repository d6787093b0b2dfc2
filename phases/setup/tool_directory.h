#pragma once
#include <memory>
#include <optional>
#include <string>

#include "host/scratch_folder.h"
#include "ports/ports.h"

namespace kcluster {

/// A private directory for the input and output of a tool such as Helm, which may be secret. It is
/// locked while it exists, so that a later run can tell it from one that a killed run has left.
class ToolDirectory {
 public:
  ToolDirectory(const std::string& tool, const Ports& ports);

  const Path& path() const { return folder_->path(); }

 private:
  std::unique_ptr<HeldLock> lock_;
  std::optional<ScratchFolder> folder_;  ///< last, so that it goes while it is locked
};

/// Removes those of this user that no running process has locked. It never fails.
void remove_abandoned_tool_directories(const Ports& ports);

}  // namespace kcluster

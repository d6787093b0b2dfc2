#pragma once
#include "host/undo_files.h"
#include "ports/ports.h"

namespace kcluster {

/// Ports that save the previous state of each API object, and of each file in the node's
/// configuration, before they change it. It goes to DIRECTORY/objects and DIRECTORY/files.
class UndoPorts {
 public:
  UndoPorts(Ports& below, const Path& directory);
  Ports& ports() { return ports_; }

 private:
  UndoFiles files_;
  Ports ports_;
};

}  // namespace kcluster

#pragma once
#include <optional>
#include <string>

#include "host/files.h"
#include "kubernetes/paths.h"
#include "phases/reconfigure/plan/change.h"

namespace kcluster {

/// This node's last NodeChange, in /var/lib/kcluster/reconfigure/change.json. During and after a
/// rollback it is the reversed one.
struct ChangeJournal {
  NodeChange change;
  std::string phase;  ///< the last one that began
  bool finished = false;

  /// "open", "finished", "rolling back" or "undone"
  std::string state() const;
};

inline const Path kChangeFolder = Path(paths::state) / "reconfigure";

/// Throws Error for a journal that cannot be read.
std::optional<ChangeJournal> read_change(const Files& files);
void write_change(const ChangeJournal& journal, Files& files);
void forget_change(Files& files);

/// Throws Error (exit usage) while a change or its rollback is unfinished.
void refuse_open_change(const Files& files);

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

#include "machines/executor/members.h"
#include "phases/backup/archived_node.h"
#include "plan/machines/recovery.h"

namespace kcluster {

/// How a file's new control planes will differ from the archived one, as far as that can be planned
/// without them. Each adds what only it knows when its turn comes.
struct Replacements {
  std::vector<std::string> differences;  ///< sentences
  std::vector<std::string> gaps;         ///< likewise
  /// Why the copy of a rehearsal would write to the original's etcd; "": it would not.
  std::string foreign_etcd;
  /// Only the machines can tell whether the restore works: etcd is external, or a plan has failed
  /// for want of a file that the user may have put there.
  bool needs_trial = false;
};

Replacements plan_replacements(const ArchivedNode& archived, const ClusterRecovery& recovery,
                               const Members& members);

/// A sentence on what the control planes that join afterwards will lack; "": nothing.
std::string difference_of_joining(const ArchivedNode& archived, const ClusterRecovery& recovery,
                                  const Members& members);

/// Gives the new members the archived etcd's scheme and port, and notes the archived node's name
/// and the line of /etc/hosts that resolves the endpoint.
void fit_recovery_to(const ArchivedNode& archived, const Members& members,
                     ClusterRecovery& recovery);

}  // namespace kcluster

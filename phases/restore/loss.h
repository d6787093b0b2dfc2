#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "config/machines.h"
#include "machines/executor/fleet.h"
#include "phases/restore/survivor.h"
#include "plan/machines/recovery.h"
#include "plan/machines/survey.h"
#include "workflow/runner.h"

namespace kcluster {

/// As that control plane knows them. A machine that is switched off times out as well, so a member
/// is not late if the survey shows that its machine is gone, or the user calls it `destroyed`. One
/// that is not in the file is late unless that control plane's own member can judge.
KnownMembers members_known_to(const std::string& control_plane, const Survey& survey, Fleet& fleet,
                              const std::vector<std::string>& destroyed = {});

/// As unchecked_quorum(), with the way on if the late members that are not in the file are gone.
Finding unchecked_quorum_in(const MachinesFile& file, const Survey& survey,
                            const KnownMembers& known);

/// As diagnose_loss() says it, after asking a surviving control plane about etcd. A warning says
/// that etcd could not be checked.
std::optional<Finding> find_loss(const MachinesFile& file, const Survey& survey, Fleet& fleet,
                                 Runner& runner);

/// Makes that the remedy of failed checks, unless they have one.
void add_recovery_remedy(Error& error, const MachinesFile& file, const Survey& survey, Fleet& fleet,
                         Runner& runner);

std::vector<std::string> unresponsive_members(const KnownMembers& known);

/// Before a new cluster is created: warns if the file's destination has backups, since the user may
/// have wanted that cluster back. Throws Error if the store refuses.
void warn_of_backups(const MachinesFile& file, const std::string& leader, Fleet& fleet,
                     Runner& runner);

/// Writes it to every machine that it restores.
void save_recovery(const ClusterRecovery& recovery, Fleet& fleet);

/// At the end of an `apply`. Only one that has succeeded completes the last restore: after a
/// failure people repeat their command, which must not restore the data again. Either way, every
/// control plane of a rehearsal gets its journal.
void close_recovery(const Survey& survey, bool has_succeeded, Fleet& fleet);

}  // namespace kcluster

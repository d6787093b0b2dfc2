#pragma once
#include <string>
#include <vector>

#include "config/user_phase.h"
#include "host/files.h"
#include "workflow/steps.h"

namespace kcluster {

inline constexpr const char* kUserPhasesDirectory = "/etc/kcluster/phases.d";

/// Of all commands, in the order of their files' names.
std::vector<UserPhase> read_declarations(const Files& files);

/// The phases and checks that this node declares for a command such as "upgrade apply", in the
/// order of their files' names. Throws Error (exit usage) if any declaration cannot be read, or if
/// anybody but root can change it or its program. Runner::check_user_phases() checks their places.
std::vector<UserPhase> declared_phases(const std::string& command, const Files& files);

/// Those phases as rows of the group kUserPhases, for --help and for checking names.
std::vector<RowName> user_phase_rows(const std::vector<UserPhase>& declared);

/// "user/NAME"
std::string user_phase_path(const UserProgram& phase);

}  // namespace kcluster

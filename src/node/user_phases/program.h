#pragma once
#include <string>

#include "config/user_phase.h"
#include "ports/ports.h"

namespace kcluster {

/// What a user's program gets on its standard input (docs/schemas/v1/phase-input.json). What is
/// empty is left out. It stands in the arguments of a shell, so it must never have a secret.
struct PhaseFacts {
  std::string command = {};  ///< "upgrade apply"
  std::string node = {}, role = {}, address = {};
  std::string version = {}, previous_version = {};
  std::string moment = {};  ///< of a hook
};

enum class ProgramAction { run, undo };

/// Throws Error (exit usage) if anybody but root could change the file, or put another in its
/// place.
void require_only_root_changes(const Path& path, const Files& files);
/// require_only_root_changes() for each of its named_programs().
void require_trusted_program(const std::vector<std::string>& command, const Files& files);

/// Runs it in that directory within its timeout, and repeats it if it asks for that. Throws Error
/// with its last lines.
void run_user_program(const UserProgram& program, ProgramAction action, const PhaseFacts& facts,
                      Ports& ports, const Path& directory = "/");

/// Runs a check, also in a dry run. Returns why it has failed; "": it has passed.
std::string run_user_check(const UserProgram& check, const PhaseFacts& facts, const System& system,
                           const Clock& clock);

}  // namespace kcluster

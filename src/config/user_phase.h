#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "base/yaml.h"
#include "config/faults.h"
#include "config/types.h"

/// Programs of the user's that kcluster runs like its own phases (docs/guides/own-phases.md).
namespace kcluster {

/// What a phase on a node, a preflight check and a hook of a Machines file have in common.
struct UserProgram {
  std::string name, summary;
  std::vector<std::string> run, undo;  ///< a string in the file is "sh", "-c", STRING
  Duration timeout = std::chrono::minutes(5);
  bool retry = false;  ///< until it succeeds or the timeout has passed
};

/// A document in /etc/kcluster/phases.d.
struct UserPhase : UserProgram {
  enum class Place { before, after, preflight };
  std::vector<std::string> commands = {};  ///< "upgrade apply"
  Place place = Place::preflight;
  std::string anchor = {};  ///< the phase or group before or after which it runs
  std::string source = {};  ///< "FILE:LINE"
};

/// An entry of `hooks` in a Machines file.
struct Hook : UserProgram {
  enum class Moment { before_join, before_drain, after_ready };
  Moment moment = Moment::before_drain;
  bool local = false;  ///< it runs where the command was typed
  std::vector<std::string> machines = {};
};

/// "beforeDrain"
std::string_view moment_name(Hook::Moment moment);

/// From the object at that JSON pointer.
UserProgram decode_user_program(const YamlDocument& yaml, const std::string& pointer,
                                Faults& faults);

/// Whether a document is a Phase or a PreflightCheck, or is misspelt for one.
bool has_user_phases(std::string_view text, const std::string& source);

/// Throws one Error (exit usage) with all faults. It does not know the commands or their phases.
std::vector<UserPhase> load_user_phases(std::string_view text, const std::string& source);

}  // namespace kcluster

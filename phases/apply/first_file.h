#pragma once
#include <string>
#include <vector>

#include "host/clock.h"
#include "machines/executor/fleet.h"

/// The Machines file that a user starts from, with comments.
namespace kcluster {

std::string example_machines_file();

/// The machines to ask, from "[USER@]HOST[:PORT]". Each is named as it was typed, and has no
/// address yet. Throws Error (exit usage).
MachinesFile machines_to_ask(const std::vector<std::string>& targets, unsigned control_planes,
                             const std::string& identity_file);

/// What the user has chosen; "": it is decided by what the machines show.
struct FirstChoices {
  std::string runtime, pod_network;
  std::vector<std::string> addons;  ///< "NAME", or "metallb=RANGE"
};

/// Asks each of those for its name and addresses. Throws Error if one cannot be asked, or is in a
/// cluster.
std::string generate_machines_file(const MachinesFile& asked, FirstChoices choices, Fleet& fleet,
                                   const Clock& clock);

}  // namespace kcluster

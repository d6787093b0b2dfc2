#pragma once
#include <optional>

#include "plan/machines/survey.h"

/// Whether the cluster of a Machines file is to have the built-in network's firewall.
namespace kcluster {

/// Whether it has the firewall's image, may pull it, or gets it from the bundle.
bool can_get_firewall_image(const SeenMachine& machine, const MachinesFile& file);

/// After the run. Without the file's word, a network stays as it is, and a new one gets the
/// firewall if all machines can get its image.
bool wants_firewall(const MachinesFile& file, const Survey& survey);

/// What `init` is told; nullopt: it decides by whether its pull succeeds.
std::optional<bool> firewall_choice_for_init(const MachinesFile& file, const Survey& survey);

/// For the plan's row that creates the built-in network: ", without a firewall: …" if the file has
/// not asked for that, else "".
std::string note_of_missing_firewall(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster

#pragma once
#include <string>

#include "machines/executor/members.h"

/// A machine that runs `reboot` itself cannot be watched while it boots.
namespace kcluster {

/// The machine of the file on which this program runs; "": none.
std::string own_machine(Members& members);

/// Installs the unit that runs uncordon_after_boot() at the next boot.
void install_uncordon_unit(Ports& ports);

/// Waits until this node is ready, lifts the cordon of kcluster's, and removes that unit.
void uncordon_after_boot(Ports& ports);

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

#include "machines/transport/remote.h"
#include "plan/machines/survey.h"

/// The key `packages`.
namespace kcluster {

/// A package that another one provides counts as installed. Throws Error on a machine without apt.
std::vector<std::string> lacking_packages(const std::vector<std::string>& packages, Remote& remote);

/// Sets the machine's `due_packages`. Throws Error if it cannot get them; a bundle's are checked
/// together with all else that the bundle must have. It changes nothing.
void find_due_packages(const MachinesFile& file, SeenMachine& machine, Remote& remote);

}  // namespace kcluster

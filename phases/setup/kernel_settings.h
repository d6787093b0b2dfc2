#pragma once
#include <string>
#include <vector>

#include "plan/machines/file_sets.h"
#include "ports/ports.h"

/// The running kernel's side of `kernelModules` and `sysctls`.
namespace kcluster {

/// The set's modules that are not loaded, and its sysctls that have another value.
std::vector<std::string> due_kernel_settings(const FileSet& set, const Ports& ports);

/// Throws Error for a module that the kernel lacks, and for a sysctl that it lacks although it has
/// all modules. It changes nothing.
void check_kernel_settings(const FileSet& set, const Ports& ports);

/// Throws Error if the kernel refuses one, and then restores the sysctls that it had changed.
void apply_kernel_settings(const FileSet& set, Ports& ports);

}  // namespace kcluster

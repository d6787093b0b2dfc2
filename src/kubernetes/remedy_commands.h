#pragma once

/// The commands in a node's remedies that depend on where they are typed. A node does not know the
/// Machines file, so `doctor --file` and `status --file` treat these as placeholders
/// (phases/overview/remedy_for_file.h). A remedy must therefore not spell them itself.
namespace kcluster::remedy_commands {

/// They run where the Machines file is.
inline constexpr const char* apply = "kcluster apply -f FILE";
inline constexpr const char* check = "kcluster check";
/// It runs on the node, and takes arguments.
inline constexpr const char* revert = "kcluster config revert";

}  // namespace kcluster::remedy_commands

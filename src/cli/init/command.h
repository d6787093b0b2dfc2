#pragma once
#include <string>

#include "cli/session.h"
#include "phases/init/prepare.h"

namespace kcluster {

/// kubeadm init's flags, under the same names.
void add_init_flags(CLI::App& command, InitOptions& options);

/// Likewise those that only its phases have.
void add_init_phase_flags(CLI::App& command, PhaseOptions& options);
/// Throws Error (exit usage) for flags that this phase does not have.
void check_phase_flags(const std::string& phase, const PhaseOptions& options);
/// The objects of the addons that the phase names, as kubeadm prints them: for kubectl apply.
void print_addons(const InitPlan& plan, const std::string& phase);

}  // namespace kcluster

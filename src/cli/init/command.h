#pragma once
#include <functional>
#include <stop_token>
#include <string>
#include <vector>

#include "cli/session.h"
#include "config/flags.h"
#include "plan/init.h"
#include "workflow/ports.h"
#include "workflow/steps.h"

namespace kcluster {

/// What kubeadm's phases take beside init's flags.
struct PhaseOptions {
  std::string kubeconfig;       ///< reaches the cluster; empty: admin.conf
  std::string kubeconfig_dir;   ///< where kubeconfigs are written; empty: /etc/kubernetes
  bool print_manifest = false;  ///< of an addon, instead of applying it
};

/// What the command line says to init, its phases and preflight.
struct InitOptions {
  PhaseOptions phase;
  InitFlags flags;
  std::vector<std::string> pod_network;  ///< none, bridge, or the sources of manifests
  std::string profile;                   ///< "" or "hardened"
  std::string encrypt_secrets;           ///< "secretbox", …; empty: as the configuration has it
  BundleChoice bundle;
  std::string virtual_ip;
};

/// kubeadm init's flags, under the same names.
void add_init_flags(CLI::App& command, InitOptions& options);

/// Likewise those that only its phases have.
void add_init_phase_flags(CLI::App& command, PhaseOptions& options);
/// Throws Error (exit usage) for flags that this phase does not have.
void check_phase_flags(const std::string& phase, const PhaseOptions& options);
/// The objects of the addons that the phase names, as kubeadm prints them: for kubectl apply.
void print_addons(const InitPlan& plan, const std::string& phase);

/// Everything settled, nothing changed yet.
struct Prepared {
  Config settled;
  InitPlan plan;
  PodNetworkChoice pod_network;
  Beginning beginning = Beginning::fresh;
  bool finished = false;  ///< this very cluster stands already
};

/// The whole command, or a phase or look of its own, which may be about other wishes.
enum class Scope { whole, part };

/// Reads the configuration, looks at the node, settles and plans. `observed` is what is really
/// there, also in a dry run. Warnings are told. Throws Error (exit usage) with all faults, or for
/// the whole command when the node's journal holds other wishes. Phase: the one that runs alone.
Prepared prepare_init(const InitOptions& options, Scope scope, Ports& observed,
                      const std::string& phase = {});

/// What init reads only once: standard input cannot be read again, and a URL should not be.
struct InitInput {
  Config wishes;
  PodNetwork pod_network;
  bool inherited = false;  ///< the wishes are the running cluster's (cli/init/inherit.h)
};
InitInput read_init_input(const InitOptions& options, const Ports& ports,
                          const std::string& phase = {});
Prepared prepare_init(const InitInput& input, const InitOptions& options, Scope scope,
                      Ports& observed, const std::string& phase = {});

/// Throws Error (exit usage) for a name that is no phase, with the nearest one.
void check_phase_names(const std::string& phase, const std::vector<std::string>& skipped);

/// The rows that are due: of one phase or part ("certs/ca"), or with "" of the whole table.
/// `prepared` and `ports` must outlive them.
std::vector<Step> init_steps(const Prepared& prepared, Ports& ports, const std::string& phase = {});

/// The whole command on these ports: checks, journal, phases, last words, journal closed.
void run_whole(const Prepared& prepared, const InitOptions& options, Ports& ports,
               std::stop_token stop, const std::function<void()>& last_words);

/// The text of a configuration file, "-" is standard input. Throws Error (exit usage).
std::string read_configuration(const std::string& path, const Files& files);

/// The configuration file with the flags laid over it; warnings are told. Throws Error (exit
/// usage).
Config read_wishes(const InitFlags& flags, const Ports& ports);

/// What of a node's registration a journal keeps.
Json node_wishes(const NodeRegistration& node, const std::string& patches);

/// What the journal keeps to recognise the same init by: the settled configuration, no secrets.
Json wishes_of(const Config& settled, const InitOptions& options, const PodNetworkChoice& network);

}  // namespace kcluster

#pragma once
#include <functional>
#include <stop_token>
#include <string>
#include <vector>

#include "config/flags.h"
#include "phases/init/plan/plan.h"
#include "phases/init/together.h"
#include "ports/ports.h"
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
  InitialControlPlanes initial_control_planes = {};
  bool api_balancer = false;
  std::string tunnel_offload = {};  ///< "true", "false", or "" if it was not given
  std::string network_policies = {};  ///< likewise
};

/// Everything settled, nothing changed yet.
struct Prepared {
  Config settled;
  InitPlan plan;
  PodNetworkChoice pod_network;
  Beginning beginning = Beginning::fresh;
  bool finished = false;  ///< this very cluster stands already
  InitialControlPlanes initial_control_planes = {};

  bool joins_later() const;
  Selection selection(const std::string& phase) const;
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
  bool inherited = false;  ///< the wishes are the running cluster's (phases/init/inherit.h)
};
InitInput read_init_input(const InitOptions& options, const Ports& ports,
                          const std::string& phase = {});
Prepared prepare_init(const InitInput& input, const InitOptions& options, Scope scope,
                      Ports& observed, const std::string& phase = {});

/// Fills in this node's defaults, and throws if the result is invalid.
Config settle_valid(Config wanted, const Seen& seen, const Tell& sink);

/// Throws Error (exit usage) for a name that is no phase, with the nearest one.
void check_phase_names(const std::string& phase, const std::vector<std::string>& skipped);


/// What of a node's registration a journal keeps.
Json node_wishes(const NodeRegistration& node, const std::string& patches);

/// What the journal keeps to recognise the same init by: the settled configuration, no secrets.
Json wishes_of(const Config& settled, const InitOptions& options, const PodNetworkChoice& network,
               const InitialControlPlanes& together = {});

}  // namespace kcluster

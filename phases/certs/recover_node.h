#pragma once
#include "config/join.h"
#include "phases/certs/renew_node.h"

namespace kcluster {

struct RecoverOptions {
  CertsChoice choice;
  JoinFlags access;              ///< of a worker: where the cluster is, and a token
  std::string join_config = {};  ///< the same from a JoinConfiguration; "-": standard input
  Selection phases;
  bool restarts = true;  ///< false with --rootfs: what runs here is not that node
};

/// Whether this is a control plane on which a renewal would wait in vain: its kubelet's certificate
/// has expired, or a recovery is unfinished.
bool needs_recovery_first(const Ports& ports);

/// Brings this node back after its certificates have expired.
void recover_node(const RecoverOptions& options, Runner& runner);

/// Reports the nodes that need `certs recover` too, each with its command; a failure is a warning.
void report_nodes_to_recover(Ports& ports);

}  // namespace kcluster

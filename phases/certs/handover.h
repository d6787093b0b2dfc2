#pragma once
#include "config/types.h"
#include "kubernetes/paths.h"
#include "kubernetes/token.h"
#include "phases/certs/rotate_node.h"

namespace kcluster {

/// After a compromise nothing in the cluster can vouch for the new CAs, so the administrator
/// carries them to the other nodes in a file.
struct Handover {
  NewRotation made;              ///< a worker's file has no keys
  ClusterConfiguration cluster;  ///< and no configuration
  Token token;                   ///< with which workers request their new certificates
};

inline const Path kHandoverFolder = Path(paths::state) / "ca-rotation";
/// The first control plane's own copy, until the cluster knows of the rotation.
inline const Path kPendingHandover = kHandoverFolder / "pending.json";

/// Writes control-plane.json and worker.json, then the pending one.
void write_handover(const Handover& handover, Files& files);
/// Throws Error for a file that is missing or is none.
Handover read_handover(const Path& path, const Files& files);
/// Throws Error (exit usage) unless this control plane trusts the old or the new keys in it.
void require_same_cluster(const Handover& handover, const Files& files);

}  // namespace kcluster

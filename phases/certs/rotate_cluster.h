#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/event.h"
#include "kube/client.h"
#include "phases/certs/plan/rotation.h"
#include "phases/certs/rotate_node.h"

/// A rotation as the cluster keeps it, under the name kcluster-ca-rotation in kube-system. The
/// ConfigMap has what is public. The Secret has each new key encrypted with the old one and the
/// other way round, so only a control plane can read it, at whichever stage it is.
namespace kcluster {

std::optional<Rotation> read_rotation(const Client& api);

/// Stores a new one. Keys of a compromised cluster are not stored: `old` is empty then.
void begin_rotation(const NewRotation& made, const RotationKeys& old, Client& api);
/// Throws Error if the stored one is no longer `before`.
void update_rotation(const Rotation& before, const Rotation& after, Client& api);
/// The keys that sign in this stage, given those that sign on this node now.
RotationKeys stage_keys(const Rotation& rotation, RotationKeys present, const Client& api);

/// The nodes that have not proved this stage, control planes first.
std::vector<Json> pending_nodes(const Rotation& rotation, const Client& api);
bool has_stage(const Rotation& rotation, const Json& node);
void mark_stage(const Rotation& rotation, const std::string& node, Client& api);

/// Once every control plane has the stage: publishes its CAs for joining nodes and aggregated API
/// servers, waits until new pods get them, reissues tokens in Secrets, and notes the time.
void settle_stage(Rotation& rotation, Client& api, const Clock& clock, const Tell& tell);

/// Waits until a pod that starts now, in any namespace, trusts that CA.
void await_ca_bundles(const std::string& ca_pem, const Client& api, const Clock& clock);

void end_rotation(Client& api);

/// Keeps a copy of the cluster's rotation on this control plane until its last stage. The keys in
/// it stay encrypted with the CA keys.
void save_rotation(const Client& api, Files& files);

/// A restore takes the cluster's record of a rotation back in time, but not the nodes' files. If
/// this control plane is in the middle of a rotation that the cluster lacks, it publishes its copy.
bool republish_rotation(const Files& files, Client& api, const Tell& tell);

/// After a restore: the same, or else advances or removes a rotation that this node has left
/// behind.
void match_rotation_to_node(const Files& files, Client& api, const Tell& tell);

}  // namespace kcluster

#pragma once
#include <string>
#include <vector>

#include "config/types.h"
#include "host/files.h"
#include "plan/pods/etcd.h"
#include "workflow/journal.h"

/// `kcluster apply` starts a new cluster's control planes together, as one etcd cluster. Each has
/// the CAs and runs `init --initial-control-planes`. The first does all of init. The others stop
/// once their control plane is healthy, and their journal stays open until `join` has made them
/// what a control plane that joined later would be.
namespace kcluster {

/// "NAME=ADDRESS" of each; empty for a cluster that begins with one.
using InitialControlPlanes = std::vector<std::string>;

inline constexpr const char* kInitialControlPlanesWish = "initialControlPlanes";
InitialControlPlanes initial_control_planes(const Journal& init);

/// Throws Error (exit usage) unless this node is among them, with its name and address.
std::vector<InitialMember> initial_members(const InitialControlPlanes& all, const Config& settled);

/// Whether this node is one of them, but not the first.
bool joins_later(const InitialControlPlanes& all, const std::string& node);
/// The phases of init that such a node leaves to the first, or to its own join.
std::vector<std::string> phases_left_to_first();

/// Whether init has started this node's control plane, and left the rest to join.
bool awaits_join(const Files& files);

}  // namespace kcluster

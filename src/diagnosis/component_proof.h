#pragma once
#include "diagnosis/ailments.h"

/// What proofs about components share.
namespace kcluster {

/// The longest usual time from the edit of a manifest to its new container.
inline constexpr Seconds kManifestPickup{45};

bool is_running(const Examination& seen, const std::string& component);

/// A static pod that the runtime does not run: its state and last lines. nullopt: it runs, or
/// nobody can say.
std::optional<Proof> container_down(const Examination& seen, const std::string& component);

/// The same, or what its health endpoint says.
std::optional<Proof> component_down(const Examination& seen, const std::string& component);

/// How to learn more of one whose reason is not known.
std::string component_remedy(const std::string& component);

/// How long its container has run, if that is within the time that a start may take.
std::optional<Seconds> time_since_start(const Examination& seen, const std::string& component);

/// Since when a static pod has been starting, if the kubelet still gives it time for that; nullopt:
/// it is healthy, has exited, or has run for longer.
std::optional<Seconds> starting_since(const Examination& seen, const std::string& component);

}  // namespace kcluster

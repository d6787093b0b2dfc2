#pragma once
#include <cstdint>
#include <string>

#include "host/files.h"

/// A copy must not take the memory that the node's own control plane needs.
namespace kcluster {

/// Throws Error (exit preflight) if the node has too little available memory to start an API server
/// for a database of that many bytes and CustomResourceDefinitions.
void require_memory_for_copy(const Files& files, std::uint64_t database = 0,
                             std::uint64_t definitions = 0);

/// The GOMEMLIMIT of the copy's API server. Without one, its garbage grows as large as its data.
std::string go_memory_limit(const Files& files);

/// The same for its etcd, which would otherwise keep the memory of its largest response.
std::string etcd_memory_limit(std::uint64_t database);

/// That estimate cannot know what a command will read and keep. Throws CopyStopped once the node's
/// memory is nearly used up, before the kernel has to reclaim it from other programs.
void require_memory_reserve(const Files& files);

}  // namespace kcluster

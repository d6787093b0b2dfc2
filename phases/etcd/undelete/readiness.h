#pragma once
#include <optional>
#include <string>

#include "phases/etcd/objects/saved_object.h"

namespace kcluster {

/// Whether something of it was ready in the backup: pods, a volume or an address. A Job is not
/// among these, because it may run for hours.
bool was_ready(const SavedObject& saved);

/// What the live object lacks to be as ready as it was; nullopt: nothing.
std::optional<std::string> missing_readiness(const SavedObject& saved, const Json& live);

}  // namespace kcluster

#pragma once
#include "phases/etcd/objects/saved_object.h"

namespace kcluster {

/// The object as the server is asked to create it: without what refers to its old UID or to where
/// it ran, and without its owners and field owners, which follow once it exists.
Json object_to_send(const SavedObject& saved);

/// The status of a custom resource for the object that now has its name; null for other kinds,
/// whose controllers work theirs out again.
Json status_to_send(const SavedObject& saved, const Json& live);

}  // namespace kcluster

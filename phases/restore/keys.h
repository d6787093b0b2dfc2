#pragma once
#include <set>
#include <string>

#include "base/event.h"
#include "host/files.h"
#include "kube/client.h"

/// Restored data must stay readable, whatever happened to the encryption keys since the backup.
/// `forms` are those of StoredData; `archived` are the node's files in the backup, or null.
namespace kcluster {

/// Throws Error unless this node's API server can read the data, or can be given the keys for it
/// from the archive or from the node's retired keys.
void require_keys(const std::set<std::string>& forms, const Files* archived, const Files& files);

/// Gives it those keys, and the flags if it has none. It must be stopped.
void add_keys(const std::set<std::string>& forms, const Files* archived, Files& files,
              const Tell& tell);

/// Makes the restored kubeadm-config say whether this API server encrypts, for joins and upgrades.
void store_encryption_flags(const Files& files, Client& api);

}  // namespace kcluster

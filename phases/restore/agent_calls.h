#pragma once
#include <map>
#include <string>

#include "machines/transport/remote.h"
#include "phases/restore/lost_writes.h"
#include "phases/restore/survivor.h"

namespace kcluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KnownMembers, all, responding, has_quorum, late, lacking)

/// What a restore asks of a control plane's agent.
namespace agent {

KnownMembers etcd_members(Remote& remote);
LiveData etcd_data(Remote& remote);
std::int64_t etcd_revision(Remote& remote);
/// The path of a copy of its member's database, and the revision of that.
std::pair<std::string, std::int64_t> copy_etcd(Remote& remote);
/// How many of each kind the backup of its last restore had.
std::map<std::string, std::uint64_t> restored_objects(Remote& remote);
/// Whether the data from before its last restore still lie beside those in use.
bool has_data_set_aside(Remote& remote);
void recreate_misaddressed_pods(Remote& remote);

}  // namespace agent

}  // namespace kcluster

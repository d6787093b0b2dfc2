#pragma once
#include <map>
#include <string>

#include "machines/transport/operation.h"
#include "phases/restore/survivor.h"

namespace kcluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KnownMembers, all, responding, has_quorum, late, lacking)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MemberData, revision, replayed, log_fault)

/// What a restore asks of a control plane's agent.
namespace agent {

using ObjectCounts = std::map<std::string, std::uint64_t>;  ///< by kind

struct EtcdData {
  std::int64_t revision = 0;
  ObjectCounts objects;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(EtcdData, revision, objects)

/// A copy of its member's database, which ends with the connection.
struct EtcdCopy {
  std::string path;
  MemberData data;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(EtcdCopy, path, data)

inline constexpr Operation<Nothing, KnownMembers> etcd_members{"etcd-members"};
/// nullopt: its etcd does not respond.
inline constexpr Operation<Nothing, std::optional<EtcdData>> etcd_data{"etcd-data"};
inline constexpr Operation<Nothing, std::int64_t> etcd_revision{"etcd-revision"};
inline constexpr Operation<Nothing, EtcdCopy> copy_etcd{"etcd-copy"};
/// What the backup of its last restore had.
inline constexpr Operation<Nothing, ObjectCounts> restored_objects{"restored-objects"};
/// Whether the data from before its last restore still lie beside those in use.
inline constexpr Operation<Nothing, bool> has_data_set_aside{"data-set-aside"};
inline constexpr Operation<Nothing, void> recreate_misaddressed_pods{"pod-addresses"};

}  // namespace agent

}  // namespace kcluster

#include "phases/restore/agent_calls.h"

namespace kcluster::agent {

KnownMembers etcd_members(Remote& remote) { return remote.call("etcd-members"); }

LiveData etcd_data(Remote& remote) {
  const auto data = remote.call("etcd-data");
  if (data.is_null()) return {};
  return {data.at("revision").get<std::int64_t>(),
          data.at("objects").get<std::map<std::string, std::uint64_t>>()};
}

std::int64_t etcd_revision(Remote& remote) { return remote.call("etcd-revision"); }

std::pair<std::string, std::int64_t> copy_etcd(Remote& remote) {
  const auto copy = remote.call("etcd-copy");
  return {copy.at("path").get<std::string>(), copy.at("revision").get<std::int64_t>()};
}

std::map<std::string, std::uint64_t> restored_objects(Remote& remote) {
  return remote.call("restored-objects");
}

bool has_data_set_aside(Remote& remote) { return remote.call("data-set-aside") == true; }

void recreate_misaddressed_pods(Remote& remote) { remote.call("pod-addresses"); }

}  // namespace kcluster::agent

#pragma once
#include <map>
#include <string>
#include <vector>

#include "base/json.h"
#include "host/files.h"

namespace kcluster {

struct FileAttributes {
  unsigned mode = 0755, uid = 0, gid = 0;
};

/// What a restore needs to know of a node, and a tar of regular files cannot hold. Archives of
/// version 0.3.0 and earlier have none of it.
struct NodeRecord {
  std::vector<std::string> kubelet_command = {};  ///< of its process; empty: none was running
  std::map<Path, Path> links = {};                ///< their targets are absolute, and no links
  std::map<Path, FileAttributes> directories = {};
  std::map<Path, FileAttributes> owners = {};     ///< of the files that are not root's
  std::map<std::string, std::string> hosts = {};  ///< name -> address, from /etc/hosts
};

Json node_record_json(const NodeRecord& record);
/// Leaves out every entry that is malformed.
NodeRecord parse_node_record(const Json& root);

inline constexpr const char* kHostsFile = "/etc/hosts";
/// Name -> the first address that the text of a hosts file gives it.
std::map<std::string, std::string> parse_hosts(const std::string& text);

}  // namespace kcluster

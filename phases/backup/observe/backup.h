#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/json.h"
#include "host/files.h"
#include "phases/backup/observe/node_record.h"

namespace kcluster {

/// Why a file is in a backup, which decides how a restore treats it.
enum class FileRole {
  cluster,     ///< it is below /etc/kubernetes, or a static pod uses it
  static_pod,  ///< a manifest that the kubelet runs
  kubelet,     ///< its configuration, flags and certificates
  unit,        ///< the kubelet's unit, or a drop-in
  runtime,     ///< the container runtime's registry settings
  network,     ///< a CNI configuration with the node's own pod range
  trust,       ///< a CA that the administrator has added to the system's trust store
  reference    ///< it is kept for the administrator, and no restore writes it as it is
};

/// What of a control plane's node belongs into a backup beside etcd's data.
struct BackupSeen {
  std::vector<Path> files;  ///< regular files, sorted, by the names under which they were found
  std::map<Path, FileRole> roles;  ///< of each of them
  std::set<Path> named;            ///< those that a flag or a configuration file names
  NodeRecord record;
  std::vector<std::string> images;    ///< of the static pods
  std::string kubernetes_version;     ///< the API server's tag, "v1.36.3"; "": it has none
  std::vector<std::string> warnings;  ///< what the backup will lack
  /// Files that are named but do not exist, each with what names it: "etcd names it with --key-file".
  std::set<std::pair<Path, std::string>> absent;

  Json about() const;  ///< for the archive's manifest
};

/// All of /etc/kubernetes but its folder tmp, and every file that the kubelet's process, its unit
/// and the static pods lead to: by a flag, a mount, or a path in another such file. Also the
/// runtime's registry settings. Links are followed.
BackupSeen observe_backup(const Files& files);
/// The same for files that were archived, whose kubelet ran with that command line. An absent file
/// gets no warning, since it may have existed on the node.
BackupSeen observe_backup(const Files& files, const std::vector<std::string>& kubelet_command);

/// The value of a flag ("config") in the kubelet's command line, else in its unit; "": it has none.
std::string running_kubelet_flag(const Files& files, const std::vector<std::string>& command,
                                 const std::string& name);

/// Where administrators add CAs, and the command that makes the system trust them.
struct TrustStore {
  const char *directory, *update;
};
inline constexpr TrustStore kTrustStores[] = {
    {"/usr/local/share/ca-certificates", "update-ca-certificates"},
    {"/etc/pki/ca-trust/source/anchors", "update-ca-trust"}};

inline constexpr const char* kContainerdConfig = "/etc/containerd/config.toml";

}  // namespace kcluster

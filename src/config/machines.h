#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "config/types.h"

namespace kcluster {

inline constexpr const char* kMachinesApi = "kcluster.dev/v1alpha1";

/// What is empty is left to ssh and its configuration.
struct SshTarget {
  std::string host, user, identity_file;
  unsigned port = 0;
};

struct MachineSpec {
  std::string name, address;
  bool control_plane = false;
  SshTarget ssh;
  Json labels = Json::object();
  Json taints;  ///< null: those of its role
};

struct BackupSchedule {
  std::string schedule = "daily", directory = "/var/backups";
  unsigned keep = 7;
};

/// The file of `kcluster apply`: a Machines document beside kubeadm's.
struct MachinesFile {
  std::vector<MachineSpec> machines;  ///< control planes first
  SshTarget ssh;                      ///< the defaults
  std::string virtual_ip;
  bool install_packages = true;
  std::string bundle;                ///< path
  std::string pod_network = "none";  ///< "bridge", or a manifest's path
  std::optional<BackupSchedule> backup;

  Config config;
  std::map<std::string, Json> documents;  ///< kubeadm's, by kind
  std::vector<Finding> warnings;

  std::string version() const { return config.cluster.kubernetes_version.value()->text(); }
  /// HOST:PORT; "": the cluster has none.
  std::string endpoint() const;
  bool has_network_manifest() const { return pod_network != "none" && pod_network != "bridge"; }
};

bool has_machines(std::string_view text, std::string_view source);
/// Paths in it become relative to the directory of `source`. Throws one Error (exit usage) with
/// all faults, each with key path and line.
MachinesFile load_machines(std::string_view text, const std::string& source);

}  // namespace kcluster

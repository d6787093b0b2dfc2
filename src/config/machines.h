#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/finding.h"
#include "base/s3_location.h"
#include "config/machine_setup.h"
#include "config/pod_network.h"
#include "config/types.h"
#include "kubernetes/user_grant.h"

namespace kcluster {

inline constexpr const char* kMachinesApi = "kcluster.dev/v1alpha1";

/// The socket of "containerd" or "cri-o", and the reverse; "" for any other.
std::string socket_of_runtime(std::string_view runtime);
std::string runtime_of_socket(std::string_view socket);
/// The systemd unit behind that socket; "" for any other runtime.
std::string runtime_unit(std::string_view socket);

/// What is empty is left to ssh and its configuration.
struct SshTarget {
  std::string host, user, identity_file;
  unsigned port = 0;
  bool needs_known_key = false;  ///< no flag, setting or prompt may accept a new host key
};

struct MachineSpec {
  std::string name, address;
  bool control_plane = false;
  SshTarget ssh;
  Json labels = Json::object();
  Json taints;                    ///< null: those of its role
  Json kubelet = Json::object();  ///< settings that differ from the cluster's
};

struct BackupSchedule {
  std::string schedule = "daily", directory = "/var/backups";
  unsigned keep = 7;
  std::chrono::seconds keep_for{0};
  std::string destination = {};  ///< an s3:// URL, instead of the directory
  S3Options store = {};
  std::string key_file = {}, public_key = {};  ///< on the machine that reads the file
  bool drill = false;
  std::optional<bool> changes = {};  ///< absent: the survey chooses
  bool names_directory = false;      ///< else the survey may choose paths::own_backups
  bool is_implied = false;           ///< the file has no key `backup`, so no timer is changed

  bool encrypts() const { return !key_file.empty() || !public_key.empty(); }
};

/// A URL that is a secret: in the Machines file, in a file, or in a variable. At most one is set.
struct SecretUrl {
  std::string key;  ///< for messages: "notify.url"
  std::string file = {}, variable = {};
  std::shared_ptr<const Secret> value = {};  ///< of the other two, read later

  bool is_given() const { return value || !file.empty() || !variable.empty(); }
};

/// The key `notify`.
struct NotifySettings {
  SecretUrl url{"notify.url"}, heartbeat{"notify.heartbeat"};
  std::string format = {};  ///< "": by the URL's host
  std::string command = {};
  std::chrono::seconds delay = std::chrono::minutes(5);
};

/// The key `bundle`.
struct BundleSettings {
  std::string public_key;            ///< path; "": the signature is not checked
  std::vector<std::string> systems;  ///< as in kubernetes/systems.h
  std::vector<std::string> images, excluded_images;
  std::map<std::string, std::string> apt_mirrors;  ///< by the start of the URLs that they replace

  /// Whether the full name begins with one of `excluded_images`.
  bool excludes(const std::string& image) const;
};

struct BundledImage {
  std::string name, architecture;
  bool is_for_all = false;  ///< every machine gets it, whatever its role and version
};

struct OpenBundle;

/// The file of `kcluster apply`: a Machines document beside kubeadm's.
struct MachinesFile {
  std::string source;                 ///< its name, as the user gave it
  std::vector<MachineSpec> machines;  ///< control planes first
  SshTarget ssh;                      ///< the defaults
  std::string virtual_ip;
  bool install_packages = true;
  std::string
      runtime;         ///< "containerd" or "cri-o"; "": the one that a machine has, else containerd
  std::string bundle;  ///< path
  BundleSettings bundle_settings;
  /// Read later, as in machine_setup.h. A bundle with packages also sets `install_packages`.
  std::shared_ptr<const OpenBundle> opened_bundle;
  std::vector<BundledImage> bundled_images;
  std::set<std::string> bundle_flags;  ///< with which `bundle create` would make all that it has
  std::optional<Version> containerd_version;   ///< the oldest that is wanted
  std::vector<Version> intermediate_versions;  ///< pinned, for an upgrade through several minors
  PodNetworkChoice pod_network;
  std::optional<BackupSchedule> backup;
  /// nullopt: a new cluster gets them, and another one stays as it is.
  std::optional<bool> enables_backups, encrypts_secrets;
  std::optional<bool> renews_certificates;  ///< nullopt: the timer stays as it is
  std::optional<bool> monitors;  ///< nullopt: a new cluster gets the timer, and `notify` needs it
  std::optional<NotifySettings> notify;
  UserGrants users;
  /// All its documents without comments and layout, by which a cluster knows it again.
  std::shared_ptr<const Secret> content;
  bool drains_for_patches = true;
  bool is_hardened = false;
  MachineSetup setup;
  /// Not from the file: its cluster is a rehearsal in which no workload starts, nor a pod network
  /// that runs in pods.
  bool holds_workloads = false;

  Config config;
  std::map<std::string, Json> documents;  ///< kubeadm's, by kind
  std::vector<Finding> warnings;

  std::string version() const { return config.cluster.kubernetes_version.value()->text(); }
  /// HOST:PORT; "": the cluster has none.
  std::string endpoint() const;
  /// Whether nodeRegistration.ignorePreflightErrors covers the check.
  bool ignores(const std::string& check) const;
  bool pulls_images() const {
    return bundle.empty() && config.init.node.image_pull_policy != "Never";
  }
  /// Whether packages, manifests and charts come from the bundle, like the images.
  bool is_offline() const { return !bundle.empty() && install_packages; }
  bool has_network_manifest() const { return !pod_network.sources.empty(); }
  bool has_bridge() const { return pod_network.kind == PodNetworkChoice::Kind::bridge; }
  bool has_api_balancer() const;
  /// Whether the API server's flags name an encryption configuration.
  bool names_encryption() const;
  /// Under `podNetwork`, or as an add-on.
  bool has_pod_network() const;
  /// The add-on that the file names without manifests or a chart; nullptr: it does not.
  const AddonSpec* addon_by_name(std::string_view name) const;
  /// "kcluster apply -f cluster.yaml", for remedies.
  std::string command(const std::string& words) const;

  /// In `config` and in `documents`.
  void set_pod_subnet(const std::string& ranges);
  void use_api_balancer();
};

bool has_machines(std::string_view text, std::string_view source);
/// Paths in it become relative to the directory of `source`. Throws one Error (exit usage) with
/// all faults, each with key path and line.
MachinesFile load_machines(std::string_view text, const std::string& source);

/// Whether it is an http or https URL with a host, and without blanks.
bool is_web_url(std::string_view url);

/// Whether it is safe as a user or host for ssh, which passes both to the shell of a ProxyCommand.
bool is_ssh_name(std::string_view name);

}  // namespace kcluster
